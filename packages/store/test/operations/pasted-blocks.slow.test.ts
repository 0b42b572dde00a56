// The blocks of the operations pages are pasted as a whole into a shell, while a disk is not mounted or a step fails.
// @module-tag rsync
import { readBlocks, runAsTyped } from '@backpack/test-cluster/page-commands'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Store } from '../../src/index.js'

const [single, cluster] = ['operations.md', 'operations-cluster.md']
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

// The third column is a word of the block.
test.each<[string, string, string, Failure]>([
  [single, 'Back up', 'rsync', { unmounted: store }],
  [single, 'Back up', 'rsync', { unmounted: '/backup' }],
  [single, 'Back up', 'rsync', { replaced: store }],
  [single, 'Back up', 'rsync', { failing: 'rsync' }],
  [single, 'Back up', 'export', { unmounted: '/backup' }],
  [single, 'Restore', 'rsync', { unmounted: backup }],
  [single, 'Restore', 'rsync', { unmounted: store }],
  [single, 'Restore', 'rsync', { failing: 'rsync' }],
  [single, 'Restore', 'rsync', { failing: 'systemctl' }],
  [single, 'A larger disk', 'rsync', { unmounted: store }],
  [single, 'A larger disk', 'rsync', { unmounted: '/mnt/larger' }],
  [single, 'A larger disk', 'systemctl start', { unmounted: store }],
  [single, 'Upgrading', 'export', { unmounted: '/backup' }],
  [cluster, 'Back up', 'rsync', { unmounted: node1 }],
  [cluster, 'Back up', 'rsync', { unmounted: '/backup' }],
  [cluster, 'Back up', 'rsync', { replaced: node1 }],
  [cluster, 'A lost disk', 'systemctl start', { unmounted: node4 }],
  [cluster, 'A lost disk', 'rsync', { unmounted: node4 }],
  [cluster, 'A lost disk', 'rsync', { unmounted: '/mnt/new' }],
  [cluster, 'Put back one node', 'rsync', { unmounted: '/backup/10001' }],
  [cluster, 'Put back one node', 'rsync', { unmounted: node1 }],
  [cluster, 'Put back everything', 'rsync', { unmounted: '/backup/10003' }],
  [cluster, 'Put back everything', 'rm -rf', { unmounted: node4 }],
  [cluster, 'Put back everything', 'rm -rf', { failing: 'systemctl' }],
  [cluster, 'Roll back', 'ln -sfT', {}],
])('%s, %s: the block with %s fails without harm for %j', async (page, heading, word, failure) => {
  const block = readBlocks(page)
    .get(heading)
    ?.find((text) => text.includes(word))
  const root = await createMachine(failure)
  const before = filesIn(root)
  const script = [
    'systemctl() { echo "systemctl $1"; }',
    ...(failure.failing === undefined ? [] : [`${failure.failing}() { return 1; }`]),
    // There is no cluster here.
    block?.replaceAll('npx backpack-cluster', 'true'),
  ]
  const env = { UNMOUNTED: root + failure.unmounted }
  await expect(runAsTyped(script.join('\n'), { root, env })).rejects.toMatchObject({
    stdout: expect.not.stringMatching(/systemctl (re)?start/) as string,
  })
  expect(filesIn(root)).toEqual(before)
})

test.each([single, cluster])('every block of %s is one chain of commands for one place', (page) => {
  // That section only reads.
  const blocks = [...readBlocks(page)].flatMap(([heading, each]) => (heading === 'Is all well?' ? [] : each))
  const steps = blocks.flatMap((block) =>
    block
      .replace(/^# On .*\n/, '')
      .split('\n')
      .slice(0, -1),
  )
  expect(steps.filter((line) => line.includes('#') || !line.endsWith(' &&'))).toEqual([])
})
