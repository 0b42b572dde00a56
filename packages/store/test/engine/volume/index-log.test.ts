import { appendFileSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { nodeDiskFiles } from '../../../src/engine/disk/disk-files.js'
import {
  encodeBlock,
  encodeRecord,
  type IndexRecord,
  recordsOf,
} from '../../../src/engine/volume/index-format.js'
import { IndexLog } from '../../../src/engine/volume/index-log.js'
import { IndexLogReader } from '../../../src/engine/volume/index-log-reader.js'
import { indexRecord } from '../../helpers/needles.js'
import { FaultyDisk } from '../../helpers/faulty-disk.js'

const superblock = { format: 2, volumeId: 1, storeId: 2, salt: Buffer.alloc(16, 7), createdAtMs: 0 } as const

function makeRecords(count: number, nameBytes = 20): IndexRecord[] {
  let offsetBytes = 64
  return Array.from({ length: count }, (_, at) => {
    const name = Buffer.from(`${at}`.padEnd(nameBytes, '.'))
    const lengthBytes = 144 + nameBytes + (-nameBytes & 7)
    const record = indexRecord({
      ...{ offsetBytes, lengthBytes, version: BigInt(at), tombstone: at % 3 === 0 },
      ...{ dataLength: 100, dataChecksum: at, contentTypeLength: 0, expirySeconds: at, name },
    })
    offsetBytes += lengthBytes
    return record
  })
}

/** Vitest compares buffers byte by byte, which takes seconds for many records. */
function asText(records: readonly IndexRecord[]): string[] {
  return records.map(({ name, ...fields }) => {
    const values = Object.entries(fields).map(([field, value]) => `${field}=${String(value)}`)
    return `${name.toString('latin1')} ${values.sort().join()}`
  })
}

async function createLog(files = new FaultyDisk()) {
  const path = join(temporaryDirectory(), '00000001.index')
  const log = await IndexLog.create(files, path, superblock)
  onTestFinished(() => log.close())
  return { files, path, log }
}

async function readLog(path: string): Promise<{ records: IndexRecord[]; reader: IndexLogReader }> {
  const file = await nodeDiskFiles.open(path, 'r')
  try {
    const reader = await IndexLogReader.open(file, 64)
    while ((await reader.next()) !== undefined);
    const records: IndexRecord[] = []
    const whole = new IndexLog(file, superblock, {
      sizeBytes: reader.validBytes,
      recordCount: reader.records,
    })
    await whole.forEach((cursor) => records.push(cursor.record()), 1)
    return { records, reader }
  } finally {
    await file.close()
  }
}

test('records are shown in order before they are flushed and after', async () => {
  const { log, path } = await createLog()
  const records = makeRecords(50)
  for (const record of records) log.append(record)
  const seen: IndexRecord[] = []
  await log.forEach((cursor) => seen.push(cursor.record()), 1)
  expect(seen).toEqual(records)
  await log.flush(Number.POSITIVE_INFINITY)
  expect((await readLog(path)).records).toEqual(records)
})

test('a flush never writes a record of a needle that is not synced', async () => {
  const { log, path } = await createLog()
  const records = makeRecords(10)
  for (const record of records) log.append(record)
  const synced = records[6] as IndexRecord
  await log.flush(synced.offsetBytes + synced.lengthBytes - 1)
  const { records: written, reader } = await readLog(path)
  expect(written).toEqual(records.slice(0, 6))
  expect(reader.coversToBytes).toBe(synced.offsetBytes)
})

test('a flush that runs out of space keeps its records, and the next one writes them', async () => {
  const { log, path, files } = await createLog()
  const records = makeRecords(40)
  for (const record of records) log.append(record)
  files.spaceLeftBytes = 500
  await expect(log.flush(Number.POSITIVE_INFINITY)).rejects.toMatchObject({ code: 'ENOSPC' })
  expect((await readLog(path)).records).toEqual([])
  expect(log.pendingBytes).toBeGreaterThan(0)
  files.spaceLeftBytes = Number.POSITIVE_INFINITY
  await log.flush(Number.POSITIVE_INFINITY)
  expect((await readLog(path)).records).toEqual(records)
  expect(log.pendingBytes).toBe(0)
})

test('a log of many blocks, longer than the window it is read through, reads back whole', async () => {
  const { log, path } = await createLog()
  const records = makeRecords(9_000, 900)
  for (const record of records) log.append(record)
  await log.flush(Number.POSITIVE_INFINITY)
  const { records: read, reader } = await readLog(path)
  expect(read.length).toBe(records.length)
  expect(read.every(({ name }, at) => name.equals((records[at] as IndexRecord).name))).toBe(true)
  expect(reader.validBytes).toBe(readFileSync(path).length)
})

test('reading stops at the first truncated block, and reports its position', async () => {
  const { log, path } = await createLog()
  const records = makeRecords(10)
  for (const record of records.slice(0, 5)) log.append(record)
  await log.flush(Number.POSITIVE_INFINITY)
  const firstBytes = log.sizeBytes
  for (const record of records.slice(5)) log.append(record)
  await log.flush(Number.POSITIVE_INFINITY)
  for (let size = log.sizeBytes - 1; size >= firstBytes; size--) {
    truncateSync(path, size)
    const { records: read, reader } = await readLog(path)
    expect(asText(read)).toEqual(asText(records.slice(0, 5)))
    expect(reader.validBytes).toBe(firstBytes)
  }
})

test('a block whose length field is absurd ends the log instead of being waited for', async () => {
  const { log, path } = await createLog()
  log.append(makeRecords(1)[0] as IndexRecord)
  await log.flush(Number.POSITIVE_INFINITY)
  const block = encodeBlock([encodeRecord(makeRecords(1)[0] as IndexRecord, 2)], 1_000)
  block.writeUInt32LE(0xffff_ffff, 8)
  appendFileSync(path, block)
  appendFileSync(path, Buffer.alloc(20_000_000))
  const { records, reader } = await readLog(path)
  expect(records).toHaveLength(1)
  expect(reader.validBytes).toBe(log.sizeBytes)
})

/** Short enough to be compared fast. */
function kindsOf(records: readonly (IndexRecord | undefined | void)[]): string {
  return records.map((record) => `${record?.offsetBytes}:${record?.kind}`).join()
}

test('a rewritten log has the changes in its old and its pending records, and its readers end with the old one', async () => {
  const { files, path, log } = await createLog()
  const records = makeRecords(5_000, 1_000)
  for (const record of records.slice(0, 4_990)) log.append(record)
  await log.flush(Number.POSITIVE_INFINITY)
  for (const record of records.slice(4_990)) log.append(record)
  const reading = log.records()
  const seen = [(await reading.next()).value]
  const changed = records.map((record, at) =>
    at % 10 === 0 ? { ...record, kind: 1, dataLength: 0 } : record,
  )
  const byOffset = new Map(changed.map((record) => [record.offsetBytes, record]))
  const change = (cursor: { offsetBytes: number }) => byOffset.get(cursor.offsetBytes)
  expect(await log.rewrite(files, path, change)).toBe(true)
  for await (const record of reading) seen.push(record)
  expect(kindsOf(seen)).toBe(kindsOf(records))
  await log.flush(Number.POSITIVE_INFINITY)
  expect(kindsOf((await readLog(path)).records)).toBe(kindsOf(changed))
  await log.stopRewriting()
  expect(await log.rewrite(files, path, change)).toBe(false)
})

test('a log that cannot be rewritten stays unchanged', async () => {
  const { files, path, log } = await createLog()
  const records = makeRecords(50)
  for (const record of records) log.append(record)
  await log.flush(Number.POSITIVE_INFINITY)
  for (const failing of ['write', 'dataSync', 'rename']) {
    files.fails = (operation) => operation === failing
    await expect(
      log.rewrite(files, path, (cursor) => ({ ...cursor.record(), version: 7n })),
    ).rejects.toThrow()
  }
  files.fails = () => false
  expect((await readLog(path)).records).toEqual(records)
})

test('a late reader of the log of a removed volume finds nothing, and closes no other file', async () => {
  const { log, path } = await createLog()
  for (const record of makeRecords(3)) log.append(record)
  await log.flush(Number.POSITIVE_INFINITY)
  log.closeWhenUnread()
  await log.close()
  // It gets the descriptor that the log had.
  const other = await nodeDiskFiles.open(path, 'r')
  const seen: IndexRecord[] = []
  await log.forEach((cursor) => seen.push(cursor.record()), 1)
  await log.close()
  expect(seen).toEqual([])
  expect(await other.size()).toBeGreaterThan(0)
  await other.close()
})

test('a reader that wants only a few offsets skips the other blocks', async () => {
  const { log } = await createLog()
  const records = makeRecords(3_000, 900)
  for (const [at, record] of records.entries()) {
    log.append(record)
    if (at % 500 === 499) await log.flush(Number.POSITIVE_INFINITY)
  }
  const wanted = records.filter((_, at) => at === 10 || at === 1_700 || at === 2_999)
  const seen: IndexRecord[] = []
  await log.forEach(
    (cursor) => seen.push(cursor.record()),
    1,
    (from, to) => wanted.some(({ offsetBytes }) => offsetBytes >= from && offsetBytes < to),
  )
  expect(asText(seen)).toEqual(
    asText([...records.slice(0, 500), ...records.slice(1_500, 2_000), ...records.slice(2_500)]),
  )
  expect(log.isDamaged).toBe(false)
})

test('small blocks are joined, up to the one in which a bit has flipped', async () => {
  const { log, path } = await createLog()
  const records = makeRecords(4)
  const ends: number[] = []
  for (const record of records) {
    log.append(record)
    await log.flush(Number.POSITIVE_INFINITY)
    ends.push(log.sizeBytes)
  }
  const sound = readFileSync(path)
  for (let at = sound.length; at >= ends[0]!; at--) {
    writeFileSync(
      path,
      sound.map((byte, position) => (position === at ? byte ^ (1 << (at % 8)) : byte)),
    )
    const pieces: string[][] = []
    const read = async () => {
      for await (const piece of log.pieces()) pieces.push(asText(recordsOf(piece)))
    }
    expect(await read().catch(({ code }: { code: string }) => code)).toBe(
      at < sound.length ? 'READ_FAILED' : undefined,
    )
    expect(pieces).toEqual([asText(records.slice(0, ends.filter((end) => end <= at).length))])
    expect(log.isDamaged).toBe(at < sound.length)
  }
})
