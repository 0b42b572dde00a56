// Callers that wait for the worker of the name index learn that it has exited.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import type { IndexNote } from '../../src/indexes/index-messages.js'
import { IndexProcess, type ProcessEnd } from '../../src/indexes/index-process.js'
import { IndexWorker } from '../../src/indexes/index-worker.js'

function startProcess(code: string): IndexProcess {
  const file = join(temporaryDirectory(), 'worker.mjs')
  writeFileSync(file, code)
  return new IndexProcess(file)
}

function workerIn(indexProcess: IndexProcess, { isDiskSlow = false } = {}) {
  const notes: IndexNote[] = []
  let onEnd: (end: ProcessEnd) => void
  const end = new Promise<ProcessEnd>((resolve) => (onEnd = resolve))
  const worker = new IndexWorker(
    indexProcess,
    { name: 'names', path: '', volumesPath: '', uuid: '' },
    {
      isDiskSlow: () => isDiskSlow,
      onNote: (note) => notes.push(note),
      onEnd: (facts) => onEnd(facts),
    },
  )
  return { worker, notes, end, ended: end.then(({ reason }) => reason.message) }
}

const startWorker = (code: string) => workerIn(startProcess(code))

function controlTicks(): void {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  onTestFinished(() => void vi.useRealTimers())
}

test('when the worker fails, pending and later requests are rejected', async () => {
  const { worker, ended } = startWorker("process.on('message', () => { throw new Error('broken') })")
  await expect(worker.request({ kind: 'release', volumeId: 1 })).rejects.toThrow('ended with 1')
  expect(await ended).toBe('its process ended with 1')
  await expect(worker.request({ kind: 'release', volumeId: 1 })).rejects.toThrow('ended with 1')
  await worker.close()
})

test('a platform without LevelDB is noted before the worker exits', async () => {
  const { notes, ended } = startWorker("process.send([{ reason: 'no binary', missing: true }])")
  await ended
  expect(notes).toEqual([{ reason: 'no binary', missing: true }])
})

test('an unresponsive worker is terminated', async () => {
  controlTicks()
  const { worker, ended } = startWorker("process.on('message', () => {})")
  const requested = worker.request({ kind: 'release', volumeId: 1 })
  vi.runAllTimers()
  await expect(requested).rejects.toThrow('did not respond')
  expect(await ended).toContain('did not respond')
})

test('a slow disk ends the shared process only when another store waits, and only its store is suspected', async () => {
  controlTicks()
  const shared = startProcess(
    "process.on('message', (all) => process.send(all.filter(({ request }) => request.kind !== 'release')))",
  )
  const [slow, healthy] = [workerIn(shared, { isDiskSlow: true }), workerIn(shared)]
  const passSeconds = async (seconds: number) => {
    for (let left = seconds; left > 0; left--) {
      await healthy.worker.request({ kind: 'follow', volumes: [], isShort: false })
      vi.advanceTimersByTime(1_000)
    }
  }
  slow.worker.request({ kind: 'release', volumeId: 1 }).catch(() => undefined)
  await passSeconds(10)
  healthy.worker.request({ kind: 'release', volumeId: 1 }).catch(() => undefined)
  await expect(passSeconds(5)).rejects.toThrow('a slow disk held up')
  expect(await slow.end).toMatchObject({ isSuspect: true, isDamaged: false })
  expect(await healthy.end).toMatchObject({ isSuspect: false, isDamaged: false })
})
