// Whichever bytes of an index log are damaged, a list of names is complete or ends with an error.
import { printedRandom, type SeededRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { contentOf, VolumeBuilder } from '@backpack/test-cluster/volume-builder'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { openStore } from '../helpers/open-store.js'
import { indexPath } from '../helpers/volume-on-disk.js'
import { openKeeper } from '../names/open-keeper.js'

const names = Array.from({ length: 24 }, (_, at) => `photo-${`${at}`.padStart(2, '0')}`)
const { signal } = new AbortController()
const codeOf = ({ code }: { code: string }) => code

/** Its log has eight blocks. `starts` also has the end of the last one. */
async function filledStore() {
  const path = temporaryDirectory()
  await (await openStore({ path })).close()
  const volume = new VolumeBuilder(path, 3)
  for (const name of names) volume.add({ name, atMs: 1e12, content: contentOf(Buffer.from(name)) })
  volume.close()
  const log = readFileSync(indexPath(path))
  const starts = [40]
  for (let at = 40; at < log.length;) starts.push((at += 24 + log.readUInt32LE(at + 8)))
  return { path, log, starts }
}

/** Chance would rarely find the first two kinds, which leave a block header plausible. */
function damaged(random: SeededRandom, { log, starts }: { log: Buffer; starts: number[] }): Buffer {
  const bytes = Buffer.from(log)
  const start = random.pick(starts.slice(0, -2))
  const at = random.between(0, log.length - 1)
  const end = Math.min(log.length, at + random.between(1, 400))
  random.pick<() => unknown>([
    () =>
      bytes.writeUInt32LE(
        random.pick(starts.filter((each) => each > start).slice(1)) - start - 24,
        start + 8,
      ),
    () => bytes.writeUInt32LE(random.between(0, 3_000), start + 16),
    () => (bytes[start + random.between(0, 23)]! ^= 1 << random.between(0, 7)),
    () => (bytes[at]! ^= random.between(1, 255)),
    () => bytes.fill(0, at, end),
    () => bytes.set(random.bytes(end - at), at),
  ])()
  return random.chance(0.1) ? bytes.subarray(0, at) : bytes
}

test('a running store lists all names or fails, and skips none before it fails', async () => {
  const random = printedRandom('the damage')
  const filled = await filledStore()
  const store = await openStore({ path: filled.path })
  // Until it is flushed, its record is in memory and follows the damage.
  await store.put('recent', Buffer.from('1'))
  const all = [...names, 'recent']
  const digest = () => Array.fromAsync(store.digest({ beforeMs: Date.now() + 1_000 }))
  const soundDigest = await digest()
  const listings = {
    async scan(seen: unknown[]) {
      for await (const { info } of store.scan()) seen.push(info.name)
    },
    async order(seen: unknown[]) {
      for await (const page of store.scans.order({ prefix: '', after: undefined, untilMs: 1e14, signal }))
        seen.push(...page.map(({ name }) => name))
    },
  }
  for (let round = 0; round < 200; round++) {
    writeFileSync(indexPath(filled.path), damaged(random, filled))
    for (const [title, list] of Object.entries(listings)) {
      const seen: unknown[] = []
      const code = await list(seen).catch(codeOf)
      expect(seen, `${title} in round ${round}`).toEqual(
        code === 'READ_FAILED' ? all.slice(0, seen.length) : all,
      )
    }
    expect([soundDigest, 'READ_FAILED']).toContainEqual(await digest().catch(codeOf))
  }
})

test('a name index that has read half of the log lists all names or refuses', async () => {
  const random = printedRandom('the damage')
  const filled = await filledStore()
  const half = temporaryDirectory()
  const first = openKeeper(filled.path, half, filled.starts[4])
  expect(await first.list()).toEqual(names.slice(0, 12))
  await first.keeper.close()
  for (let round = 0; round < 60; round++) {
    const copy = temporaryDirectory()
    cpSync(half, copy, { recursive: true })
    writeFileSync(indexPath(filled.path), damaged(random, filled))
    const { keeper, list } = openKeeper(filled.path, copy, filled.log.length)
    const listed = await list().catch((error: Error) =>
      /index log of volume 1 is damaged/.test(error.message),
    )
    expect([names, true], `round ${round}`).toContainEqual(listed)
    await keeper.close()
  }
})

test('the next start rebuilds the log from the volume', async () => {
  const random = printedRandom('the damage')
  const filled = await filledStore()
  for (let round = 0; round < 20; round++) {
    writeFileSync(indexPath(filled.path), damaged(random, filled))
    const store = await openStore({ path: filled.path })
    expect(await Array.fromAsync(store.scan(), ({ info }) => info.name), `round ${round}`).toEqual(names)
    await store.close()
  }
})
