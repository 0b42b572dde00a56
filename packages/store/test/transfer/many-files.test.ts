import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { DirectorySource, HttpTarget } from '@backpack/transfer'
import { runDaemon } from '../helpers/daemon.js'
import { runToEnd } from './run.js'

test('many files at once give no warning, and one that is refused is reported once', async () => {
  const warnings: Error[] = []
  const onWarning = (warning: Error) => warnings.push(warning)
  process.on('warning', onWarning)
  onTestFinished(() => void process.off('warning', onWarning))
  const { url } = await runDaemon({ storeOptions: { blobBytesMax: 1_000 } })
  const target = new HttpTarget(new URL(url), { connectionsMax: 16 })
  onTestFinished(() => target.close())
  const root = temporaryDirectory()
  for (let file = 0; file < 100; file++) fs.writeFileSync(join(root, `${file}`), 'photo')
  fs.writeFileSync(join(root, 'film'), Buffer.alloc(2_000))
  const { summary, results } = await runToEnd(new DirectorySource(root), target, { verify: true })
  expect(summary).toMatchObject({ counts: { imported: 100, failed: 1 }, verified: 100, mismatched: 0 })
  expect(results.filter(({ origin }) => origin === 'film')).toHaveLength(1)
  // Node gives a warning in the next tick.
  await new Promise(setImmediate)
  expect(warnings).toEqual([])
})
