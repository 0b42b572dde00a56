// @module-tag python3
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFileSync } from 'node:child_process'
import { closeSync, openSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type ZipEntry, zipStream } from '../../src/console/zip-stream.js'

const zeros = Buffer.alloc(2 ** 24)

function entryOf(path: string, modifiedAtMs = 0): ZipEntry {
  return { path, modifiedAtMs, sizeBytes: 2, body: [Buffer.from('hi')] }
}

/** Writes a sparse file, and evaluates a Python expression on it as `z`, and on its last 98 bytes as `end`. */
async function examine(entries: ZipEntry[], expression: string, timeZone?: string): Promise<unknown> {
  const path = join(temporaryDirectory(), 'a.zip')
  const file = openSync(path, 'w')
  let at = 0
  for await (const chunk of zipStream(entries, timeZone))
    at += chunk === zeros ? chunk.length : writeSync(file, chunk, 0, chunk.length, at)
  closeSync(file)
  const script = `import json, struct, sys, zipfile
f = open(sys.argv[1], 'rb'); f.seek(-98, 2); end = f.read(); z = zipfile.ZipFile(f)
print(json.dumps(${expression}))`
  return JSON.parse(execFileSync('python3', ['-c', script, path], { encoding: 'utf8' }))
}

test('more than 65,535 entries are counted in a ZIP64 record', async () => {
  const entries = Array.from({ length: 65_536 }, (_, index) => entryOf(String(index)))
  const expression = "[len(z.namelist()), z.read('65535').decode(), *struct.unpack('<I28xQ', end[:40])]"
  expect(await examine(entries, expression)).toEqual([65_536, 'hi', 0x06064b50, 65_536])
})

test('an entry of 4 GiB has its size, and the next one its offset', async () => {
  const large = { ...entryOf('large'), sizeBytes: 2 ** 32, body: Array<Buffer>(256).fill(zeros) }
  const expression = "[z.getinfo('large').file_size, z.read('next').decode()]"
  expect(await examine([large, entryOf('next')], expression)).toEqual([2 ** 32, 'hi'])
})

test('a date is given in UTC, and as the local time of its season', async () => {
  const [winter, summer] = [Date.UTC(2020, 11, 31, 23, 4, 6), Date.UTC(2021, 6, 1, 12)]
  const entries = [entryOf('winter', winter), entryOf('summer', summer), entryOf('1970')]
  const expression = "[[*i.date_time, struct.unpack('<5xI', i.extra)[0] * 1000] for i in z.infolist()]"
  expect(await examine(entries, expression, 'Europe/Berlin')).toEqual([
    [2021, 1, 1, 0, 4, 6, winter],
    [2021, 7, 1, 14, 0, 0, summer],
    [1980, 1, 2, 1, 0, 0, Date.UTC(1980, 0, 2)],
  ])
  expect(await examine(entries, 'z.testzip()', 'Etc/Unknown')).toBeNull()
})

test('a body of another size than announced fails the file', async () => {
  await expect(examine([{ ...entryOf('a'), sizeBytes: 3 }], 'None')).rejects.toThrow('2 bytes instead of 3')
})
