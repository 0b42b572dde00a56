// Ctrl-C in the middle of long commands: each says how far it got, and can be resumed.
import { type CommandResult, runCommand, startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runDaemon } from '../helpers/daemon.js'
import { bodyOfLive, halfDeletedStore, liveBlobs } from '../helpers/half-deleted-store.js'
import { openStore } from '../helpers/open-store.js'
import { backpack } from './backpack.js'

/** Runs `backpack`, which gets SIGINT once it has written something to `path`. */
function interruptedAt(path: string, args: readonly string[]): Promise<CommandResult> {
  const preload = JSON.stringify(join(import.meta.dirname, 'interrupt-itself.cjs'))
  const env = { NODE_OPTIONS: `--require ${preload}`, INTERRUPT_WHEN_FILLED: path }
  return runCommand('backpack', args, { env })
}

test('export prints the cursor, and --after resumes from it', async () => {
  const blobs = 100
  const path = temporaryDirectory()
  const store = await openStore({ path })
  await Promise.all(
    Array.from({ length: blobs }, (_, at) => store.put(`dir/${at}`, Buffer.alloc(20_000, at))),
  )
  await store.close()
  const target = join(temporaryDirectory(), 'target')
  const stopped = await interruptedAt(join(target, 'dir'), ['export', path, target])
  expect(stopped.code).toBe(130)
  const [, cursor = ''] = /To resume from here, add: --after (\d+:\d+)/.exec(stopped.stderr) ?? []
  const done = readdirSync(join(target, 'dir')).length
  expect(stopped.stderr).toContain(`Exported ${done} blob`)
  expect(done).toBeLessThan(blobs)
  const rest = await backpack(['export', path, target, '--after', cursor])
  expect(rest.stderr).toContain(`Exported ${blobs - done} blob`)
  expect(rest.code).toBe(0)
  expect(readdirSync(join(target, 'dir'))).toHaveLength(blobs)
})

test('import stops with a summary; the same command then completes it', async () => {
  const files = 400
  const root = temporaryDirectory()
  for (let file = 0; file < files; file++) writeFileSync(join(root, `f${file}`), Buffer.alloc(2_000, file))
  const directory = temporaryDirectory()
  const report = join(temporaryDirectory(), 'report.ndjson')
  const stopped = await interruptedAt(report, ['import', '--store', root, directory, '--report', report])
  expect(stopped.stdout).toMatch(/^Imported [\d,]+ blobs? \(/)
  expect(stopped.stderr).toContain('Run the same command again to resume.')
  expect(stopped.code).toBe(130)
  const imported = readFileSync(report, 'utf8').split('\n').length - 1
  expect(imported).toBeLessThan(files)
  const again = await backpack(['import', root, directory, '--verify', '--json'])
  const summary = JSON.parse(again.stdout) as {
    counts: { imported: number; present: number }
    verified: number
  }
  expect(summary.counts.present).toBeGreaterThanOrEqual(imported)
  expect(summary.counts.present + summary.counts.imported).toBe(files)
  expect(summary.verified).toBe(files)
  expect(again.code).toBe(0)
})

async function interruptCompaction({ isRunning }: { isRunning: boolean }): Promise<void> {
  const path = await halfDeletedStore()
  const daemon = isRunning ? await runDaemon({ storeOptions: { path } }) : undefined
  const where = daemon === undefined ? [path] : ['--url', daemon.url]
  const running = startCommand('backpack', ['compact', ...where, '--compact-rate', '20kb'])
  await running.printed(/compacting \[.*\] \d+ %, [\d.]+ KB of /)
  running.kill('SIGINT')
  const { code, stdout, stderr } = await running.ended()
  expect(code).toBe(130)
  expect(stdout).toMatch(/^0 B reclaimed, \d+\.?\d* KB moved\.\n$/m)
  expect(stderr).toContain('Interrupted. Run the same command again to resume.')
  const compact = () => backpack(['compact', ...where])
  // A daemon notices within moments that nobody reads the response.
  if (isRunning) await expect.poll(compact).toMatchObject({ code: 0 })
  else expect(await compact()).toMatchObject({ code: 0 })
  await daemon?.store.close()
  const store = await openStore({ path })
  for (let number = 0; number < liveBlobs; number++) {
    expect((await store.get(`kept/${number}`))?.data.equals(bodyOfLive(number))).toBe(true)
  }
  expect(await store.get('deleted/1')).toBeUndefined()
}

// At the same time, because each waits two seconds for its progress bar.
test('compact ends with a summary, of a stopped store and of a running one', async () => {
  await Promise.all([interruptCompaction({ isRunning: false }), interruptCompaction({ isRunning: true })])
})
