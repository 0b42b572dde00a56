import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { SortedSpool } from '../src/sorted-spool.js'

test.each([500, 100_000, 1e9])(
  'rows return by key, in the order of UTF-8, with runs of %i characters',
  async (size) => {
    const random = printedRandom('spool')
    const folder = temporaryDirectory()
    await using spool = new SortedSpool<[string, number]>(join(folder, 'spool'), size)
    const expected = new Map<string, number[]>()
    for (let at = 0; at < 8_000; at++) {
      const key = Array.from({ length: random.between(0, 5) }, () =>
        random.pick(['a', '/', '\n', '\uffff', '😀']),
      ).join('')
      expected.set(key, [...(expected.get(key) ?? []), at])
      spool.add([key, at])
      await spool.spillIfFull()
    }
    const found: [string, number[]][] = []
    for await (const group of spool.groups())
      found.push([group[0][0], group.map(([, at]) => at).sort((one, other) => one - other)])
    expect(found).toEqual(
      [...expected].sort(([one], [other]) => Buffer.from(one).compare(Buffer.from(other))),
    )
    expect(readdirSync(folder)).toEqual([])
  },
)
