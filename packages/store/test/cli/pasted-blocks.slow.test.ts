// The blocks of the manual's procedures are pasted as a whole into a shell, while a disk is not mounted or a step fails.
// @module-tag rsync
import { procedurePages, readBlocks, runAsTyped } from '@backpack/test-cluster/page-commands'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Store } from '../../src/index.js'

const blocks = new Map(procedurePages.flatMap((page) => [...readBlocks(page)]))
const [store, backup] = ['/var/lib/backpack', '/backup/photos']
const [node1, node4] = ['/var/lib/backpack-store/10001', '/var/lib/backpack-store/10004']

interface Failure {
  /** Empty, and not a mount point. */
  readonly unmounted?: string
  /** Has another store, as after a start without its disk. */
  readonly replaced?: string
  /** A program that fails. */
  readonly failing?: string
}

async function createStore(path: string): Promise<void> {
  await (await Store.open({ path })).close()
}

async function createMachine({ unmounted, replaced }: Failure): Promise<string> {
  const root = temporaryDirectory()
  await createStore(root + store)
  fs.writeFileSync(join(root, store, 'volumes', 'photos'), 'the photos')
  const others = [1, 2, 3, 4, 5, 6].map((id) => `/var/lib/backpack-store/1000${id}`)
  const backups = ['/backup/10001', '/backup/10002', '/backup/10003', backup, '/mnt/larger', '/mnt/new']
  for (const path of [...others, ...backups]) fs.cpSync(root + store, root + path, { recursive: true })
  for (const path of [unmounted, replaced].filter((each) => each !== undefined)) {
    fs.rmSync(root + path, { recursive: true })
    fs.mkdirSync(root + path)
  }
  if (replaced !== undefined) await createStore(root + replaced)
  return root
}

function filesIn(root: string): string[] {
  const paths = fs.readdirSync(root, { recursive: true, encoding: 'utf8' })
  return paths.filter((path) => !path.endsWith('hold.json')).sort()
}

// The second column is a word of the block.
test.each<[string, string, Failure]>([
  ['Moving a single store to a larger disk', 'rsync', { unmounted: store }],
  ['Moving a single store to a larger disk', 'rsync', { unmounted: '/mnt/larger' }],
  ['Moving a single store to a larger disk', 'systemctl start', { unmounted: store }],
  ['Backing up the stores', 'rsync', { unmounted: node1 }],
  ['Backing up the stores', 'rsync', { unmounted: '/backup' }],
  ['Backing up the stores', 'rsync', { replaced: node1 }],
  ['Backing up the stores', 'rsync', { unmounted: '/var/lib/backpack-store/10003' }],
  ['Backing up a single store', 'backup', { unmounted: '/backup' }],
  ['Replacing a failed disk in a cluster', 'systemctl start', { unmounted: node4 }],
  ['Moving a cluster store to a larger disk', 'rsync', { unmounted: node4 }],
  ['Moving a cluster store to a larger disk', 'rsync', { unmounted: '/mnt/new' }],
  ['Restoring one store of a cluster', 'rsync', { unmounted: '/backup/10001' }],
  ['Restoring one store of a cluster', 'rsync', { unmounted: node1 }],
  ['Restoring a whole cluster', 'rsync', { unmounted: '/backup/10003' }],
  ['Restoring a whole cluster', 'rm -rf', { unmounted: node4 }],
  ['Restoring a whole cluster', 'rm -rf', { failing: 'systemctl' }],
])('%s: the block with %s fails without harm for %j', async (heading, word, failure) => {
  const block = blocks.get(heading)?.find((text) => text.includes(word))
  expect(block).toBeDefined()
  const root = await createMachine(failure)
  const before = filesIn(root)
  const script = [
    'systemctl() { echo "systemctl $1"; }',
    ...(failure.failing === undefined ? [] : [`${failure.failing}() { return 1; }`]),
    // There is no cluster here.
    block?.replaceAll(/(?:npx )?backpack-cluster/g, 'true'),
  ]
  const env = { UNMOUNTED: root + failure.unmounted }
  await expect(runAsTyped(script.join('\n'), { root, env })).rejects.toMatchObject({
    stdout: expect.not.stringMatching(/systemctl (re)?start/) as string,
  })
  expect(filesIn(root)).toEqual(before)
})

test('every block is one chain of commands for one place', () => {
  // Each daemon in the foreground gets its own terminal.
  const startsDaemon = (block: string) => /^(?:npx )?backpack (start|serve) /m.test(block)
  // These sections list alternatives, not steps.
  const lists = ['Importing into a single store', 'Monitoring separate daemons']
  const procedures = [...blocks].flatMap(([heading, texts]) => (lists.includes(heading) ? [] : texts))
  const chains = procedures.filter((block) => !startsDaemon(block))
  const steps = chains.flatMap((block) =>
    block
      .replace(/^# On .*\n/, '')
      .split('\n')
      .slice(0, -1),
  )
  expect(steps.filter((line) => line.includes('#') || !line.endsWith(' &&'))).toEqual([])
})
