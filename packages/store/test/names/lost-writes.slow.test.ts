// LevelDB opens and reads many damaged databases without an error. No listing may come from one.
import { ClassicLevel } from 'classic-level'
import { hash } from 'node:crypto'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { commonTemporaryDirectory, temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { Store } from '../../src/index.js'
import { NameTable } from '../../src/names/name-table.js'
import { TableCheck } from '../../src/indexes/table-check.js'
import { hasFooter, isSoundTable } from '../../src/indexes/table-format.js'
import { openStore } from '../helpers/open-store.js'
import { namesIn } from './names-in.js'
import { openKeeper } from './open-keeper.js'

const storePath = commonTemporaryDirectory()
const pageBytes = 4096
let names: string[] = []
const blockEnds: number[] = []

beforeAll(async () => {
  const store = await Store.open({ path: storePath, reserveBytes: 0 })
  // Each listing ends a block of the index log.
  for (let round = 10; round < 70; round++) {
    const some = Array.from({ length: 30 }, (_, number) => `photo-${round}-${10 + number}`)
    await Promise.all(some.map((name) => store.put(name, Buffer.from(name))))
    await store.delete(names.shift() ?? 'none')
    names = [...names, ...some]
    await store.list({ limit: 1 })
    blockEnds.push((await store.stats()).volumes[0]?.indexBytes ?? 0)
  }
  await store.close()
})

function fileOf(path: string, pattern: RegExp): string {
  const level = join(path, 'level')
  return join(level, readdirSync(level).findLast((name) => pattern.test(name)) as string)
}

function change(file: string, edit: (bytes: Buffer) => unknown): void {
  const bytes = readFileSync(file)
  edit(bytes)
  writeFileSync(file, bytes)
}

const zero = (file: string, at: number) => change(file, (bytes) => bytes.fill(0, at, at + pageBytes))

/** LevelDB turns its log into a table when it opens. */
async function withLevel(path: string, use?: (database: ClassicLevel) => Promise<unknown>): Promise<void> {
  const database = new ClassicLevel(join(path, 'level'))
  await database.open()
  await use?.(database)
  await database.close()
}

const compact = (path: string) => withLevel(path, (database) => database.compactRange('A', 'Z'))

/** Returns an index with a write for each block, all of them in LevelDB's log. */
async function newIndex(): Promise<string> {
  const path = temporaryDirectory()
  const { keeper, list, follow } = openKeeper(storePath, path, blockEnds[0])
  for (const endBytes of blockEnds) {
    follow(endBytes)
    await list({ limit: 1 })
  }
  await keeper.close()
  return path
}

/** Returns whether the index was rebuilt. The first listing must be right already. */
async function expectRight(path: string): Promise<boolean> {
  const marker = join(path, 'level', 'marker')
  writeFileSync(marker, '')
  const { keeper, list } = openKeeper(storePath, path)
  expect(await list({ limit: names.length - 1 })).toEqual(names.slice(0, -1))
  expect(await list({ limit: 10_000 })).toEqual(names)
  await keeper.close()
  return !existsSync(marker)
}

test.each<[string, (path: string) => unknown]>([
  ['a page in the middle of the log is lost', (path) => zero(fileOf(path, /\.log$/), 10 * pageBytes)],
  ['the first page of the log is lost', (path) => zero(fileOf(path, /\.log$/), 0)],
  [
    'a page of the log is lost, and LevelDB has recovered and compacted since, as when a start is killed',
    async (path) => {
      zero(fileOf(path, /\.log$/), 10 * pageBytes)
      await compact(path)
    },
  ],
  [
    'the older of two logs is cut',
    (path) => {
      const log = fileOf(path, /\.log$/)
      writeFileSync(join(path, 'level', '000099.log'), readFileSync(log).subarray(16 * pageBytes))
      truncateSync(log, 5 * pageBytes)
    },
  ],
  [
    'a table is cut',
    async (path) => {
      await withLevel(path)
      truncateSync(fileOf(path, /\.ldb$/), pageBytes)
    },
  ],
])('the index is rebuilt if %s', async (_, harm) => {
  const path = await newIndex()
  await harm(path)
  expect(await expectRight(path)).toBe(true)
  expect(await expectRight(path)).toBe(false)
})

test.each<[string, (path: string) => unknown]>([
  ['it is compacted', compact],
  ['the log is cut', (path) => truncateSync(fileOf(path, /\.log$/), 10 * pageBytes)],
  ['the log is removed', (path) => rmSync(fileOf(path, /\.log$/))],
  ['a kill left half a table', (path) => writeFileSync(join(path, 'level', '000050.ldb'), 'half')],
])('the index continues without a rebuild if %s', async (_, harm) => {
  const path = await newIndex()
  await harm(path)
  expect(await expectRight(path)).toBe(false)
})

test('listings are right after zeros or a flipped bit anywhere in a table or the manifest', async () => {
  const sound = await newIndex()
  await withLevel(sound)
  for (const pattern of [/\.ldb$/, /^MANIFEST/]) {
    const { length } = readFileSync(fileOf(sound, pattern))
    for (let step = 0; step < 12; step++) {
      const path = temporaryDirectory()
      cpSync(sound, path, { recursive: true })
      const at = Math.floor((length * step) / 12)
      change(fileOf(path, pattern), (bytes) =>
        step % 2 === 0
          ? bytes.fill(0, at, Math.min(length, at + pageBytes))
          : bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at),
      )
      await expectRight(path)
    }
  }
})

test('an index does not open if its manifest has lost the record of a table', async () => {
  const path = temporaryDirectory()
  const table = await NameTable.open(ClassicLevel, join(path, 'level'))
  const manifest = fileOf(path, /^MANIFEST/)
  const ends: number[] = []
  for (const id of [1, 2, 3]) {
    await table.checkpoints.addVolumes([{ id, identity: '' }])
    // This writes a table, and compacts nothing.
    await table.database.compactRange(Buffer.of(0), Buffer.of(0))
    ends.push(readFileSync(manifest).length)
  }
  await table.database.close()
  // LevelDB takes zeros for padding, and continues with the next block of 32 KiB.
  const bytes = readFileSync(manifest)
  writeFileSync(manifest, Buffer.concat([bytes.subarray(0, ends[0])], 8 * pageBytes))
  writeFileSync(manifest, bytes.subarray(ends[1]), { flag: 'a' })
  await expect(NameTable.open(ClassicLevel, join(path, 'level'))).rejects.toThrow('lost a write')
})

test('a damaged table is detected although LevelDB replaced it and the check was killed', async () => {
  const path = await newIndex()
  await withLevel(path)
  const table = fileOf(path, /\.ldb$/)
  const paths = { level: join(path, 'level'), unchecked: join(path, 'unchecked') }
  await TableCheck.prepare(paths)
  await withLevel(path, (database) => database.put('A', ''))
  await compact(path)
  expect(existsSync(table)).toBe(false)
  // Which damage a compaction overlooks depends on the bytes, so it is added to the old table afterwards.
  for (const link of readdirSync(paths.unchecked)) zero(join(paths.unchecked, link), pageBytes)
  const check = await TableCheck.prepare(paths)
  await check.verify(1)
  expect(check.isDone).toBe(false)
  expect(await expectRight(path)).toBe(true)
})

test('tables beyond the startup budget are verified in the background', async () => {
  const path = await newIndex()
  await withLevel(path)
  const damaged = readFileSync(fileOf(path, /\.ldb$/)).fill(0, 0, pageBytes)
  mkdirSync(join(path, 'unchecked'))
  writeFileSync(join(path, 'unchecked', '000001.ldb-1'), damaged)
  writeFileSync(join(path, 'unchecked', '000002.ldb-1'), '')
  truncateSync(join(path, 'unchecked', '000002.ldb-1'), 64 * 1024 * 1024)
  const verify = vi.spyOn(TableCheck.prototype, 'verify')
  onTestFinished(() => verify.mockRestore())
  const { list, failures } = openKeeper(storePath, path)
  await expect.poll(() => failures).toEqual([expect.stringContaining('damaged table, 000001.ldb')])
  expect(verify.mock.settledResults.map(({ type }) => type).slice(0, 2)).toEqual(['fulfilled', 'rejected'])
  expect(await list({ limit: 10_000 })).toEqual(names)
})

test('a full-size table is valid, and a small one is invalid with any byte of its blocks changed', async () => {
  const tableOf = async (count: number) => {
    const path = temporaryDirectory()
    const keys = Array.from({ length: count }, (_, number) => `L${hash('sha256', String(number))}`)
    await withLevel(path, (database) => database.batch(keys.map((key) => ({ type: 'put', key, value: 'v' }))))
    await withLevel(path)
    return readFileSync(fileOf(path, /\.ldb$/))
  }
  expect(isSoundTable(await tableOf(30_000))).toBe(true)
  const table = await tableOf(20)
  expect(isSoundTable(table)).toBe(true)
  const overlooked = [...table.keys()].filter((at) => {
    const changed = Buffer.from(table)
    changed.writeUInt8(table.readUInt8(at) ^ 1, at)
    return isSoundTable(changed) || hasFooter(table.subarray(0, at))
  })
  // The footer has 48 bytes, and zeros as padding.
  expect(overlooked.filter((at) => at < table.length - 48 || table[at] !== 0)).toEqual([])
})

test('a page is refused if LevelDB skipped a table block that was damaged after the start', async () => {
  const path = await newIndex()
  await withLevel(path)
  const table = fileOf(path, /\.ldb$/)
  const { list } = openKeeper(storePath, path)
  await list({ limit: 1 })
  writeFileSync(table, readFileSync(table).fill(0, 3 * pageBytes, 4 * pageBytes), { flag: 'r+' })
  await expect(list()).rejects.toThrow(/corruption/i)
  expect(await list({ limit: 10_000 })).toEqual(names)
})

test('a store rebuilds an index of format 1, which cannot show that it has lost a write', async () => {
  const path = join(storePath, 'names')
  await withLevel(path, async (database) => {
    await database.clear({ gte: 'W' })
    await database.del(`L${names[100]}`)
  })
  const identity = join(path, 'index.json')
  writeFileSync(identity, readFileSync(identity, 'utf8').replace(/"format":\d+/, '"format":1'))
  expect(await namesIn(await openStore({ path: storePath }))).toEqual(names)
  expect(JSON.parse(readFileSync(identity, 'utf8'))).toMatchObject({ format: 4 })
})

test('a store with the golden name index of format 1 lists all its names', async () => {
  const path = temporaryDirectory()
  cpSync(new URL('../fixtures/store-of-name-index-1', import.meta.url), path, { recursive: true })
  expect(await namesIn(await openStore({ path }))).toEqual(['a.jpg', 'c/d.jpg'])
})
