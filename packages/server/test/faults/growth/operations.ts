// Finds every command, console route and periodic job of the product.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { flatten, titleOf } from '../../../../../tools/docs/commands.js'
import { routes } from '../../../../coordinator/src/console/index.js'
import { backpackCluster } from '../../../src/cli/backpack-cluster.js'
import { backpack } from '../../../src/cli/backpack.js'
import { everydayCommands, occasionalCommands } from '../../../src/cli/server-commands/shared.js'

const workspace = join(import.meta.dirname, '../../../../..')

/** Where these files have the names of their jobs, which they pass to `jobs.start()` in a variable. */
const indirectNames: Record<string, RegExp> = {
  'packages/server/src/backup/schedule.ts': /name: at === 0 \? '([\w-]+)'/g,
  'packages/store/src/variants/variant-sweeper.ts': /#startJob\(\s*'([\w-]+)'/g,
}

/** In the form of the keys of the table. A command that both programs share is listed only for `backpack`. */
export function findOperations(): string[] {
  const shared = new Set(flatten([...everydayCommands, ...occasionalCommands]).map(titleOf))
  const ofCluster = flatten(backpackCluster.commands)
    .map(titleOf)
    .filter((title) => !shared.has(title))
  const { bin } = JSON.parse(readFileSync(join(workspace, 'package.json'), 'utf8')) as { bin: object }
  return [
    ...flatten(backpack.commands).map((command) => `backpack ${titleOf(command)}`),
    ...ofCluster.map((title) => `backpack-cluster ${title}`),
    ...Object.keys(bin).filter((name) => name !== backpack.name && name !== backpackCluster.name),
    ...[...routes.keys()].map((route) => `console ${route}`),
    ...new Set(findJobs().map((name) => `job ${name}`)),
  ]
}

/** No single server has all jobs, so they are found in the source. A call whose name cannot be read appears under its file. */
function findJobs(): string[] {
  const args = ['grep', '--untracked', '-il', String.raw`jobs?\?\.start(`, '--', 'packages/*/src/*']
  const paths = execFileSync('git', args, { cwd: workspace, encoding: 'utf8' }).trim().split('\n')
  return paths.flatMap((path) => {
    const source = readFileSync(join(workspace, path), 'utf8')
    const namesBy = (pattern: RegExp) => [...source.matchAll(pattern)].map((match) => match[1])
    const indirect = indirectNames[path]
    return namesBy(/jobs\??\.start\((?:\{\s*name: ['`]([\w-]+))?/gi).flatMap(
      (name) => name ?? (indirect === undefined ? `in ${path}` : namesBy(indirect).map(String)),
    )
  })
}
