// Any needles in any order, and any pages of them, against a model that sorts an array.
import { ClassicLevel } from 'classic-level'
import * as fc from 'fast-check'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { parseLines } from '../../src/names/list-options.js'
import { type PageQuery, readPage } from '../../src/names/name-page.js'
import { NameTable } from '../../src/names/name-table.js'
import { textOfPage } from '../../src/names/page-text.js'
import { compareRank } from '../../src/engine/volume/blob-version.js'
import { encodeRecord, type IndexRecord } from '../../src/engine/volume/index-format.js'
import { indexRecord } from '../helpers/needles.js'

/** In UTF-16, the last two are in the opposite order. */
const letters = fc.constantFrom('a', 'b', '/', '//', '-', 'ä', '\u{ffee}', '\u{1f408}')
const text = (minLength: number) =>
  fc.array(letters, { minLength, maxLength: 5 }).map((parts) => parts.join(''))
const needle = fc.record({
  name: text(1),
  version: fc.bigInt({ min: 1n, max: 6n }),
  kind: fc.constantFrom('photo', 'photo', 'photo', 'tombstone', 'ended', 'erased', 'newer'),
  dataChecksum: fc.integer({ min: 0, max: 2 }),
})
const query = fc.record({
  prefix: text(0),
  delimiter: fc.option(fc.constantFrom('/', '//', 'a/', '\u{1f408}'), { nil: undefined }),
  limit: fc.integer({ min: 1, max: 7 }),
})

/** Stands for the hidden names of a page that has too many. */
const unknown = '?'

type Needle = typeof needle extends fc.Arbitrary<infer Value> ? Value : never

function recordOf({ name, version, kind, dataChecksum }: Needle): IndexRecord {
  const tombstone = kind === 'tombstone'
  return indexRecord({
    name: Buffer.from(name),
    version,
    tombstone,
    kind: kind === 'erased' ? 1 : kind === 'newer' ? 2 : 0,
    dataChecksum: tombstone ? 0 : dataChecksum,
    detailsChecksum: 0,
    expirySeconds: kind === 'ended' ? 1_000 : 0,
  })
}

/** The live names, in order. */
function liveNames(records: readonly IndexRecord[]): string[] {
  const newest = new Map<string, IndexRecord>()
  for (const record of records) {
    const name = record.name.toString()
    const present = newest.get(name)
    if (record.kind !== 1 && (present === undefined || compareRank(record, present) > 0))
      newest.set(name, record)
  }
  const live = [...newest.values()].filter((record) => {
    return !record.tombstone && record.kind === 0 && record.expirySeconds === 0
  })
  return live
    .map(({ name }) => name)
    .sort(Buffer.compare)
    .map(String)
}

function linesOf(names: readonly string[], { prefix, delimiter }: Pick<PageQuery, 'prefix' | 'delimiter'>) {
  const lines = names
    .filter((name) => name.startsWith(prefix))
    .map((name) => {
      const at = delimiter === undefined ? -1 : name.indexOf(delimiter, prefix.length)
      return at === -1 ? name : `folder ${name.slice(0, at + (delimiter ?? '').length)}`
    })
  return [...new Set(lines)]
}

async function filledTable(records: readonly IndexRecord[], blocks: number): Promise<NameTable> {
  const table = await NameTable.open(ClassicLevel, temporaryDirectory())
  const perBlock = Math.ceil(records.length / blocks)
  for (let at = 0; at < records.length; at += perBlock) {
    const some = records.slice(at, at + perBlock).map((record) => encodeRecord(record, 2))
    const piece = { format: 2 as const, bytes: Buffer.concat(some), start: 0, count: some.length }
    await table.apply(piece, 1 + (at % 3), { identity: '', coversToBytes: at })
    // Expired names hide older needles, whether they were moved or not.
    const listed = table.database.iterator({ gte: Buffer.from('L'), lt: Buffer.from('M') })
    await table.moveExpired((await listed.all()).filter((_, number) => (number + at) % 3 !== 0))
  }
  return table
}

test('any pages of any needles match a sorted array', async () => {
  const anyTable = fc.property(
    fc.array(needle, { minLength: 1, maxLength: 60 }),
    fc.integer({ min: 1, max: 8 }),
    fc.array(query, { minLength: 5, maxLength: 10 }),
    async (needles, blocks, queries) => {
      const records = needles.map(recordOf)
      const table = await filledTable(records, blocks)
      try {
        const names = liveNames(records)
        for (const { limit, ...about } of queries) {
          const found: string[] = []
          const hidden: string[] = []
          for (let after = ''; ;) {
            const read = await readPage(table, { ...about, after, limit, withHidden: true })
            const page = parseLines(textOfPage(read, about.prefix, { kind: 'lines' }))
            hidden.push(...(read.page.hidden ?? [[unknown]]).map(([name]) => about.prefix + name))
            found.push(...page.map((entry) => ('prefix' in entry ? `folder ${entry.prefix}` : entry.name)))
            const last = page.at(-1)
            if (last === undefined || page.length < limit) break
            after = 'prefix' in last ? last.prefix : last.name
          }
          expect(found).toEqual(linesOf(names, about))
          if (hidden.includes(about.prefix + unknown)) continue
          const gone = records
            .filter(({ kind }) => kind !== 1)
            .map(({ name }) => String(name))
            .filter((name) => !names.includes(name))
          expect(hidden.sort()).toEqual(
            linesOf(gone, about)
              .filter((line) => !line.startsWith('folder '))
              .sort(),
          )
        }
      } finally {
        await table.database.close()
      }
    },
  )
  await fc.assert(anyTable, { numRuns: 60, seed: 5 })
})

test('a full page fails if LevelDB has skipped a block that it cannot read', async () => {
  const records = Array.from({ length: 500 }, (_, at) =>
    recordOf({ name: `photo-${at}`, version: 1n, kind: 'photo', dataChecksum: 0 }),
  )
  const table = await filledTable(records, 1)
  const { database } = table
  onTestFinished(() => database.close())
  await database.compactRange(Buffer.of(0), Buffer.of(255))
  const file = join(
    database.location,
    readdirSync(database.location).find((name) => name.endsWith('.ldb')) as string,
  )
  writeFileSync(file, readFileSync(file).fill(0xff, 0, 16), { flag: 'r+' })
  await expect(readPage(table, { prefix: '', delimiter: undefined, after: '', limit: 5 })).rejects.toThrow(
    'Corruption',
  )
})
