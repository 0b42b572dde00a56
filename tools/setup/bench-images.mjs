// @ts-check
// `npm run bench:images -- …`: the image server's benchmark on a fresh build, with the arguments given.

import { join } from 'node:path'
import { run, workspaceRoot } from './commands.mjs'
import { prepare, runScript } from './prepare.mjs'
import { edgePrograms, ensurePrograms } from './programs.mjs'

await runScript(async () => {
  await ensurePrograms(edgePrograms)
  await prepare()
  const main = join(workspaceRoot, 'tools', 'bench', 'images', 'main.mjs')
  const result = await run(process.execPath, [main, ...process.argv.slice(2)], { show: true })
  return result.exitCode
})
