// Moves generated, untidy origins that change meanwhile. Once `--off` succeeds, deleting the origin must lose nothing. While it refuses,
// its remedies must lead to the end. old-site.ts has the reference.
// @module-tag linux
// @module-tag minio
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom, SeededRandom } from '@backpack/test-cluster/seeded-random'
import { TestServer } from '@backpack/test-cluster/test-server'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { credentials } from '../../backup/off-site/minio.js'
import { change, inBucket, inOrigin, type Move, read } from './changes.js'
import { followRemedies, type Listed } from './follow-remedies.js'
import { encodeName, OldDirectory, oldMinio } from './old-places.js'
import { OldSite } from './old-site.js'
import { addObjectsBelowObjects, anywhere, inDirectory } from './untidiness.js'

/** A remedy can reveal another cause: a link may turn out to be broken, or a decoded name to clash. Moving files out lowers the count. */
const refusalsMax = 6
const origin = ['bucket', 'origin', 'photos']
const firstSeed = printedRandom('moves').seed
const seeds =
  process.env['BACKPACK_MODEL_SEEDS']?.split(',').map(Number) ??
  Array.from({ length: faultCount('moves', { short: 5, full: 200 }) }, (_, at) => firstSeed + at)

const preload = join(import.meta.dirname, '../owner/server-preload.mjs')

/** These go by the number of the seed, so that even a short run has each of them. The periods have no common factor. */
function outlineOf(seed: number) {
  return {
    kind: (['a directory', 'a directory', 'MinIO', 'an export', 'Rails', 'a directory', 'MinIO'] as const)[
      seed % 7
    ]!,
    // Among many causes, the remedy of one can hide that another was overlooked.
    untidiness: [0, 1, 0.7, 0.15, 0.5][seed % 5]!,
    trial: (['none', 'kept', 'emptied', 'none'] as const)[seed % 4]!,
    prefix: ['media/', '', ''][seed % 3]!,
  }
}

test.for(seeds.map((seed) => [seed, outlineOf(seed).kind] as const))(
  'seed %i moves from %s',
  async ([seed]) => {
    const server = new TestServer({ env: credentials, preload })
    server.transcript.push(`BACKPACK_MODEL_SEEDS=${seed}`)
    await (await server.start()).untilReady()
    const move = await generate(server, seed)
    const { site, random } = move
    const predicted = await dryRun(move)

    // Repeating the command starts a new pass, so half of the moves do without that.
    const isHeld = random.chance(0.5)
    await server.run(...origin, ...site.words, '--rate', isHeld ? '1kb' : '16kb')
    const [early, late] = [...site.files.values()].filter(({ kind }) => kind === 'unlisted')
    if (early !== undefined && random.chance(0.5)) await read(move, early)
    const kinds = random.chance(outlineOf(seed).untidiness) ? [...inBucket, ...inOrigin] : inBucket
    const killAt = random.between(0, 29)
    for (let step = 0; step < 30; step++) {
      await change(move, random.pick(kinds))
      if (step === killAt) await (await server.restart('SIGKILL')).untilReady()
    }
    if (isHeld) await server.run(...origin, ...site.words)
    await waitForCopy(server)
    await checkPrediction(move, predicted)
    if (late !== undefined && random.chance(0.7)) await read(move, late)

    const ending = await switchOff(move)
    await site.place.destroy()
    await checkBucket(move, ending)
  },
)

async function generate(server: TestServer, seed: number): Promise<Move> {
  const random = new SeededRandom(seed)
  const { kind, untidiness, trial, prefix } = outlineOf(seed)
  const place =
    kind === 'MinIO'
      ? await oldMinio(random.pick(['', 'site/']))
      : new OldDirectory({ keepsTimes: random.chance(0.5) })
  const image = await sharp({ create: { width: 8, height: 8, channels: 3, background: 'teal' } })
    .jpeg()
    .toBuffer()
  const site = new OldSite(place, { prefix, isRails: kind === 'Rails', image })
  const move = { site, server, random, touched: new Set<string>() }
  if (kind === 'an export') await exportInto(move)
  // The copy works in batches of 64.
  for (let at = random.between(66, 80); at > 0; at--) await site.add(`${2019 + (at % 3)}/photo-${at}.jpg`)
  if (trial !== 'none') await importAsTrial(move, trial)

  const some = <Add>(table: Record<string, Add>) =>
    Object.entries(table).flatMap(([name, add]) => {
      if (!random.chance(untidiness)) return []
      server.transcript.push(`# The origin has ${name}`)
      return [add]
    })
  for (const add of some(anywhere)) await add(site)
  if (kind === 'MinIO') await addObjectsBelowObjects(site)
  if (place instanceof OldDirectory)
    for (const add of some(inDirectory)) await add(site, { place, dataDirectory: server.directory })
  if (kind === 'Rails') await site.add('stray', { path: 'stray.jpg', name: undefined, kind: 'unfit' })
  if (random.chance(untidiness / 2)) await server.run('bucket', 'accept', 'photos', 'jpeg')
  return move
}

/** The export has metadata, and names that are no paths. */
async function exportInto({ site, server }: Move): Promise<void> {
  expect((await fetch(`${server.url}/earlier`, { method: 'PUT' })).status).toBe(200)
  for (const key of ['export/a.jpg', 'export//b.jpg', 'export/c', 'export/c/below.jpg']) {
    const [bytes, headers] = [site.newPhoto(), { 'cache-control': 'max-age=60', 'x-amz-meta-key': key }]
    const sent = { method: 'PUT', body: bytes, headers }
    expect((await fetch(`${server.url}/earlier/${encodeName(key)}`, sent)).status).toBe(200)
    site.record({ path: key, name: site.prefix + key, bytes, headers, kind: 'plain', isFixed: true })
  }
  await server.run('export', 'earlier', ...site.place.words)
}

/** The old site stays in use after the trial. */
async function importAsTrial(move: Move, trial: 'kept' | 'emptied'): Promise<void> {
  const { site, server } = move
  await server.run('import', site.words[0]!, 'photos', ...site.words.slice(1))
  for (const [name, { meanwhile }] of trial === 'emptied' ? site.allowed : []) {
    await server.write(name, undefined)
    meanwhile.push(undefined)
  }
  // The new file comes last, so that the other changes affect imported files.
  for (const kind of inOrigin.toReversed()) await change({ ...move, touched: new Set() }, kind)
}

async function dryRun({ site, server }: Move): Promise<Listed[] | undefined> {
  const describe = async () => [
    await site.place.describe(),
    await server.listing(),
    await server.run('bucket', 'show', 'photos', '--json'),
    await server.run('audit', '--json'),
  ]
  const before = await describe()
  await server.attempt(...origin, ...site.words, '--dry-run', '--json')
  const predicted = await list(server, ...site.words, '--dry-run')
  expect.soft(predicted, 'The list of the dry run').toBeDefined()
  expect(await describe(), 'What the dry run has changed').toEqual(before)
  return predicted
}

/** Among the files that nothing has changed, the dry run has named exactly those that the bucket lacks now. */
async function checkPrediction(
  { site, server, touched }: Move,
  predicted?: readonly Listed[],
): Promise<void> {
  if (predicted === undefined) return
  const linesOf = (listed: readonly Listed[] = []) =>
    listed
      .flatMap(({ path, state, cause }) => (touched.has(path) ? [] : `${path}: ${state}, ${cause}`))
      .sort()
  expect.soft(linesOf(await list(server)), 'The list, compared with the dry run').toEqual(linesOf(predicted))
  const leftBehind = predicted.filter(({ state }) => state === 'left-behind')
  const wrong: string[] = []
  for (const { path, name, bytes, kind } of site.files.values()) {
    if (touched.has(path) || kind === 'litter' || kind === 'unlisted') continue
    const isServed = name !== undefined && (await server.read(name))?.equals(bytes) === true
    const isNamed = covers(leftBehind, path) || leftBehind.some((each) => name && each.name === name)
    if (isServed === isNamed) wrong.push(`${path} is ${isServed ? 'served' : 'left behind'}`)
  }
  expect.soft(wrong, 'What the dry run did not predict').toEqual([])
}

interface Ending {
  /** Of the `--off` that has succeeded. */
  readonly output: string
  readonly listed: readonly Listed[]
}

async function switchOff(move: Move): Promise<Ending> {
  const { server, random } = move
  // Each comes alone, when nothing else stands in the way of `--off`.
  const surprises = [random.pick(inOrigin), random.pick(inOrigin)]
  for (let refusals = 0; refusals < refusalsMax; refusals++) {
    const isCopied = await waitForCopy(server)
    const listed = (await list(server)) ?? []
    const surprise = isCopied && listed.every(({ state }) => state === 'hidden') && surprises.pop()
    if (surprise) {
      for (const kind of ['upload', 'delete', surprise] as const) await change(move, kind)
      refusals = 0
    }
    const { code, stdout, stderr } = await server.attempt(...origin, '--off')
    if (code === 0) return { output: stdout + stderr, listed }
    expect(code).toBe(1)
    await followRemedies(move, stdout + stderr, listed)
  }
  throw new Error(`The remedies of ${refusalsMax} refusals did not lead to the end`)
}

async function checkBucket({ site, server }: Move, { output, listed }: Ending): Promise<void> {
  const problems: string[] = []
  for (const name of new Set([...site.allowed.keys(), ...(await server.names())]))
    problems.push(...site.judge(name, await server.read(name), 'atEnd'))
  for (const { path, name, kind, headers } of site.files.values()) {
    if (kind === 'litter' && !covers(listed, path)) problems.push(`Not reported as hidden: ${path}`)
    if (kind === 'unfit' && name === undefined) problems.push(`Lost: ${path}`)
    if (kind === 'unlisted' && !output.includes('MinIO')) problems.push(`No warning of objects like ${path}`)
    if (headers === undefined) continue
    const response = await server.request(name!, { method: 'HEAD' })
    expect.soft(Object.fromEntries(response.headers), `The metadata of ${name}`).toMatchObject(headers)
  }
  expect(problems).toEqual([])
}

/** What is hidden or left behind. Undefined if the command gives no list. */
async function list(server: TestServer, ...words: string[]): Promise<Listed[] | undefined> {
  const { code, stdout } = await server.attempt(...origin, ...words, '--list', '--json')
  const lines = stdout.split('\n').filter((line) => line.includes('"path"'))
  return code !== 0 && lines.length === 0 ? undefined : lines.map((line) => JSON.parse(line) as Listed)
}

/** Until the copy has ended, or says that it cannot continue. Returns whether it has ended. */
async function waitForCopy(server: TestServer): Promise<boolean> {
  let isCopied = false
  const hasStopped = async () => {
    const { origins } = await server.status<{ origins: [{ isCopied: boolean; problem?: string }] }>()
    isCopied = origins[0].isCopied
    return isCopied || origins[0].problem !== undefined
  }
  await expect.poll(hasStopped, { interval: 1_000 }).toBe(true)
  return isCopied
}

/** A folder or a link stands for all that is below it. */
function covers(listed: readonly Listed[], path: string): boolean {
  return listed.some((entry) => `${path}/`.startsWith(`${entry.path}/`))
}
