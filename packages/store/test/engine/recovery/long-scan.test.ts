// A lost index log is rebuilt without holding all records of its volume, which can have tens of millions.
import { silentLog } from '@backpack/system'
import { appendFileSync, readFileSync, rmSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { recoverVolume } from '../../../src/engine/recovery/recover-volume.js'
import { IndexLog } from '../../../src/engine/volume/index-log.js'
import { copyStore, fillStore } from '../../helpers/filled-store.js'
import { unsyncedFiles } from '../../helpers/unsynced-files.js'
import { flipBit, indexPath, needlesOf, volumePath } from '../../helpers/volume-on-disk.js'

async function recover(path: string, keptRecordsMax: number) {
  const options = { files: unsyncedFiles, writable: true, log: silentLog, keptRecordsMax }
  const { volume, report } = await recoverVolume(volumePath(path), options)
  await volume.close()
  return { report, damagedBytes: volume.damagedBytes, index: readFileSync(indexPath(path)) }
}

async function storeWithoutIndex() {
  const { path } = await fillStore({ files: unsyncedFiles })
  rmSync(indexPath(path))
  return { path, needles: await needlesOf(path) }
}

test('the log is the same however few records are kept, with damage and a torn tail', async () => {
  const { path, needles } = await storeWithoutIndex()
  flipBit(volumePath(path), needles[3]!.offsetBytes + 9, 0)
  appendFileSync(volumePath(path), 'torn')
  const whole = await recover(copyStore(path), 100)
  expect(whole.report).toMatchObject({ adopted: 9, damagedRegions: 1, tornBytes: 4 })
  for (let kept = 1; kept <= needles.length; kept++)
    expect(await recover(copyStore(path), kept), `${kept} kept`).toEqual(whole)
})

test('a volume that ends earlier in the second read is not opened', async () => {
  const { path, needles } = await storeWithoutIndex()
  const damage = () => flipBit(volumePath(path), needles.at(-1)!.offsetBytes + 9, 0)
  const { append } = IndexLog.prototype
  const spy = vi.spyOn(IndexLog.prototype, 'append')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementationOnce(function (this: IndexLog, record) {
    damage()
    append.call(this, record)
  })
  await expect(recover(path, 2)).rejects.toMatchObject({ code: 'VOLUME_UNREADABLE' })
  damage()
  expect((await recover(path, 2)).report).toMatchObject({ adopted: 9, damagedRegions: 0 })
})
