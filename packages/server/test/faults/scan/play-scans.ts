// Plays one seed: scans of a server with two disks and two shards, among writes, compaction, kills, restarts and the loss of a disk.
import { expectExercised } from '@backpack/test-cluster/expect-exercised'
import { printedRandom, SeededRandom } from '@backpack/test-cluster/seeded-random'
import { freePorts } from '@backpack/test-cluster/servers/free-port'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { existsSync, mkdirSync, renameSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { bucketShards } from '../../../../coordinator/src/client.js'
import { History, type WriteKind } from './history.js'
import { Reader } from './reader.js'

/** They hold more bytes than the sockets do, so a reader that pauses also pauses the server. */
const keys = Array.from(
  { length: 500 },
  (_, at) => `${at % 25 === 0 ? 'rare' : at % 2 ? 'odd' : 'é v'}/${at}.jpg`,
)
const prefixes = ['', '', 'odd/', 'é v/', 'rare/']
/** With this many, a store finds the names of a small folder in its name index. */
const fillerCount = 12_000
const faults = { compact, kill, loseDisk, restart, killCompaction }

interface Play {
  readonly random: SeededRandom
  readonly server: TestServer
  readonly history: History
  readonly shards: readonly string[]
  /** Including those that are done. */
  readonly readers: Reader[]
}

export function scanSeeds(count: number): number[] {
  const { seed } = printedRandom('scans')
  return (
    process.env['BACKPACK_MODEL_SEEDS']?.split(',').map(Number) ??
    Array.from({ length: count }, (_, at) => seed + at)
  )
}

/** The first three faults are always played. */
export async function playScans(seed: number, { furtherFaults }: { furtherFaults: number }): Promise<void> {
  const random = new SeededRandom(seed)
  const [one, two] = [temporaryDirectory(), temporaryDirectory()]
  const [firstShard, secondShard] = ['1', '2'].map((name) => [join(one, name), join(two, name)])
  for (const place of [...firstShard!, ...secondShard!]) mkdirSync(place)
  const args = ['--keep-deleted=0', '--reserve-bytes=0', '--compact-garbage=0']
  args.push(`--compact-grace=${random.pick(['0', '1m'])}`)
  const server = new TestServer({ args, port: await freePorts(1) })
  await server.start(...firstShard!.map((place) => `--disk=${place}`), `--grow=${secondShard!.join()}`)
  await server.untilReady()
  const shards = await bucketShards({ endpoint: server.url, bucket: 'photos' })
  expect(shards).toHaveLength(2)
  const play: Play = { random, server, history: new History(server, random), shards, readers: [] }
  onTestFinished(() => play.readers.forEach((reader) => reader.close()))
  if (furtherFaults > 0 && seed % 4 === 0)
    await writeAll(
      play,
      Array.from({ length: fillerCount }, (_, at) => [`filler/${at}`, 'tiny']),
    )
  await writeAll(
    play,
    keys.map((key, at) => [key, at === 77 ? 'huge' : uploadKind(random)]),
  )

  const all = Object.values(faults)
  const chosen = [...all.slice(0, 3), ...Array.from({ length: furtherFaults }, () => random.pick(all))]
  for (const fault of shuffled(random, chosen)) {
    await Promise.all([beginReaders(play), writeSome(play)])
    server.transcript.push(`# The fault ${fault.name}`)
    await fault(play)
    await Promise.all([readSome(play), writeSome(play)])
  }
  await Promise.all(active(play).map((reader) => reader.advance(Number.POSITIVE_INFINITY)))
  const restarts = play.readers.reduce((sum, reader) => sum + reader.restarts, 0)
  expectExercised('restarts of a shard', restarts, 1)
}

const active = ({ readers }: Play) => readers.filter(({ isDone }) => !isDone)

function shuffled<Item>(random: SeededRandom, items: readonly Item[]): Item[] {
  const keyed = items.map((item) => ({ item, key: random.next() }))
  return keyed.sort((one, other) => one.key - other.key).map(({ item }) => item)
}

function uploadKind(random: SeededRandom): WriteKind {
  return random.chance(0.97)
    ? random.pick(['tiny', 'small', 'small', 'small'])
    : random.pick(['large', 'parts'])
}

/** Unless `mayFail` is set, every write must be acknowledged. */
async function writeAll({ history }: Play, writes: [string, WriteKind][], mayFail = false): Promise<void> {
  const left = writes.values()
  const client = async () => {
    for (const [key, kind] of left)
      expect((await history.write(key, kind)) || mayFail, `writing ${key}`).toBe(true)
  }
  await Promise.all(Array.from({ length: 8 }, client))
}

function writeSome(play: Play): Promise<void> {
  const { random } = play
  const kindOf = () => (random.chance(0.3) ? 'delete' : random.chance(0.1) ? 'parts' : uploadKind(random))
  const chosen = [...shuffled(random, keys).slice(0, 25), `odd/new-${play.history.tick()}`]
  return writeAll(
    play,
    chosen.map((key) => [key, kindOf()]),
    true,
  )
}

/** Each fault meets a scan of the whole bucket, one by shards and one of a folder, which have all just begun. Some older ones continue. */
async function beginReaders(play: Play): Promise<void> {
  const { random, server, history, shards, readers } = play
  await Promise.all(
    active(play)
      .slice(0, -3)
      .map((reader) => reader.advance(Number.POSITIVE_INFINITY)),
  )
  const begun = [
    { prefix: random.pick(prefixes.slice(2)), shards: [undefined] },
    { prefix: random.pick(prefixes), shards },
    { prefix: '', shards: [undefined] },
  ].map((plan) => new Reader(history, { ...plan, endpoint: server.url }))
  readers.push(...begun)
  await Promise.all(begun.map((reader) => reader.advance(random.between(1, 8))))
  for (const reader of active(play)) if (random.chance(0.4)) await reader.hangUp()
}

/** Some readers are fast and finish. Others reconnect after every few entries. */
async function readSome(play: Play): Promise<void> {
  const { random } = play
  const paces = [[Number.POSITIVE_INFINITY], [150], [20], [1, 1, 30, 5]]
  await Promise.all(
    active(play).map(async (reader) => {
      for (const [at, count] of random.pick(paces).entries()) {
        if (at > 0) await reader.hangUp()
        await reader.advance(count)
      }
    }),
  )
}

function startCompaction(play: Play) {
  return play.server.attempt('compact', '--min-garbage=1', '--compact-rate=1gb')
}

async function compact(play: Play): Promise<void> {
  const meanwhile = play.random.chance(0.5) ? [readSome(play), writeSome(play)] : []
  const [{ code }] = await Promise.all([startCompaction(play), ...meanwhile])
  expect(code).toBe(0)
}

/** The clients resume by themselves. A request that cannot connect at all would fail, so each reader connects first. */
async function kill(play: Play, meanwhile?: () => Promise<unknown>): Promise<void> {
  const { server, history, random } = play
  await Promise.all(active(play).map((reader) => reader.advance(1)))
  const reading = Promise.all(active(play).map((reader) => reader.advance(random.pick([1, 60, 200]))))
  const killing = async () => {
    const other = meanwhile?.()
    // The last write decides the moment.
    await Promise.all([
      writeSome(play),
      history
        .write(`odd/last-${history.tick()}`, random.pick(['tiny', 'large']))
        .then(() => server.stop('SIGKILL')),
    ])
    await other
    await (await server.start()).untilReady()
  }
  await Promise.all([reading, killing()])
}

/** A killed compaction leaves copies of needles, which the next start may prefer. */
function killCompaction(play: Play): Promise<void> {
  return kill(play, () => startCompaction(play))
}

async function restart({ server }: Play): Promise<void> {
  await (await server.restart()).untilReady()
}

/** The lost disk is one that a scan is reading. The scans continue before its replacement, or during the refill. */
async function loseDisk(play: Play): Promise<void> {
  const { server, random } = play
  await server.run('repair', '--watch')
  const { disks } = JSON.parse(await server.run('disk', 'list', '--json')) as {
    disks: { place: string; id: string }[]
  }
  const nodeId = active(play).at(-1)?.nodeId
  const lost = dirname(disks.find((disk) => disk.id === nodeId)!.place)
  const isStopped = random.chance(0.5)
  if (isStopped) await server.stop('SIGKILL')
  server.transcript.push(`# The disk ${lost} is lost`)
  renameSync(lost, join(temporaryDirectory(), 'lost'))
  if (isStopped) await server.start()
  await writeSome(play)
  if (random.chance(0.3)) await readSome(play)
  const replacement = random.chance(0.5) ? lost : temporaryDirectory()
  for (const [at, { place }] of disks.entries()) {
    if (dirname(place) !== lost) continue
    const next = replacement === lost ? place : join(replacement, `${at}`)
    if (!existsSync(next)) mkdirSync(next, { recursive: true })
    await server.run('disk', 'replace', place, next, '--force')
  }
  await Promise.all([readSome(play), writeSome(play)])
  await server.run('repair', '--watch')
}
