// Callers that wait for the worker of the name index learn that it has exited.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { type NamesNote, NamesWorker } from '../../src/names/names-worker.js'

function startWorker(code: string) {
  const file = join(temporaryDirectory(), 'worker.mjs')
  writeFileSync(file, code)
  const notes: NamesNote[] = []
  const orders = { path: '', volumesPath: '', uuid: '' }
  let end: (reason: string) => void
  const ended = new Promise<string>((resolve) => {
    end = resolve
  })
  const worker = new NamesWorker(file, orders, {
    onNote: (note) => notes.push(note),
    onEnd: ({ message }) => end(message),
  })
  return { worker, notes, ended }
}

test('when the worker fails, pending and later requests are rejected', async () => {
  const { worker, ended } = startWorker("process.on('message', () => { throw new Error('broken') })")
  await expect(worker.request({ kind: 'release', volumeId: 1 })).rejects.toThrow('ended with 1')
  expect(await ended).toBe('its process ended with 1')
  await expect(worker.request({ kind: 'release', volumeId: 1 })).rejects.toThrow('ended with 1')
  await worker.close()
})

test('a platform without LevelDB is noted before the worker exits', async () => {
  const { notes, ended } = startWorker("process.send({ reason: 'no binary', missing: true })")
  await ended
  expect(notes).toEqual([{ reason: 'no binary', missing: true }])
})

test('an unresponsive worker is terminated', async () => {
  const { worker, ended } = startWorker("process.on('message', () => {})")
  vi.useFakeTimers({ toFake: ['setTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const requested = worker.request({ kind: 'release', volumeId: 1 })
  vi.runAllTimers()
  await expect(requested).rejects.toThrow('did not respond')
  expect(await ended).toContain('did not respond')
})
