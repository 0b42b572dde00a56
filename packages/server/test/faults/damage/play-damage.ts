// Plays one seed: random writes, then damage to volumes, index logs and the backup. Wherever evidence of a name's newest write survives,
// neither the server, nor a restored one, nor a rewind may give an earlier version. A name that fails must be reported.
import { printedRandom, SeededRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { type Fate, Files, type Harm, harm } from './evidence.js'

const names = Array.from({ length: 12 }, (_, at) => `photo-${at}.jpg`)
const harms: readonly Harm[] = ['shorten', 'flip', 'zero', 'remove']
const brokenOff = 'a download that broke off'

interface Play extends ReturnType<typeof outlineOf> {
  readonly random: SeededRandom
  readonly server: TestServer
  readonly target: string
  /** The content of the newest write, without its padding. A deleted name has none. */
  readonly newest: Map<string, string | undefined>
  readonly fates: Map<string, Fate>
}

export function damageSeeds(count: number): number[] {
  const { seed } = printedRandom('damage')
  return (
    process.env['BACKPACK_MODEL_SEEDS']?.split(',').map(Number) ??
    Array.from({ length: count }, (_, at) => seed + at)
  )
}

/** These go by the number of the seed, so that even a short run differs in them. The periods have no common factor. */
function outlineOf(seed: number) {
  return {
    restoresBeforeStart: seed % 2 === 0,
    harmsLog: seed % 3 === 0,
    firstHarm: (['remove', 'shorten', 'flip', 'shorten', 'zero'] as const)[seed % 5]!,
    isLarge: seed % 7 >= 4,
    hasLargePhotos: seed % 11 >= 8,
  }
}

export async function playDamage(seed: number): Promise<void> {
  const random = new SeededRandom(seed)
  const server = await new TestServer().start()
  const play: Play = {
    ...outlineOf(seed),
    random,
    server,
    target: temporaryDirectory(),
    newest: new Map(),
    fates: new Map(),
  }
  for (const name of names) await write(play, name)
  await writeRandomly(play, 12)
  expect(await backUp(play)).toBe(0)
  const saved = new Map(play.newest)
  // This gives the log a further block.
  if (play.harmsLog) await server.restart()
  await writeRandomly(play, 8)
  await server.stop()

  harmSource(play)
  if (play.restoresBeforeStart) await checkRestore(play)
  await startAfterDamage(play)
  const lost = await checkReads(play, server)
  await expectAlarm(server, lost)
  for (const name of names)
    if (play.fates.get(name) === 'torn' && !lost.includes(name))
      await expect.poll(() => server.run('status', '--json')).toContain(name)
  await writeRandomly(play, 2)
  await (play.restoresBeforeStart ? backUp(play) : checkRestore(play))

  await server.attempt('rewind', 'photos', '--to', 'now', '--from-backup', play.target, '--yes')
  const failing = await checkReads(play, server)
  const isSaved = (name: string) => saved.get(name) !== undefined && saved.get(name) === play.newest.get(name)
  expect(failing.filter(isSaved), 'lost photos that the first backup had').toEqual([])
  for (const name of names)
    if (play.fates.get(name) !== 'intact')
      await write(play, name, failing.includes(name) && random.chance(0.5))
  await checkReads(play, server)
  expect(await backUp(play), 'the exit code of a backup after all losses are settled').toBe(0)
}

async function write(
  { random, server, newest, fates, hasLargePhotos }: Play,
  name: string,
  deletes = false,
): Promise<void> {
  const content = deletes ? undefined : `${name} of step ${server.transcript.length}`
  const sizeBytes = hasLargePhotos && random.chance(0.2) ? 1_100_000 : random.between(30, 900)
  server.transcript.push(deletes ? `# DELETE ${name}` : `# PUT ${content}`)
  await server.write(name, content?.padEnd(sizeBytes))
  newest.set(name, content)
  fates.set(name, 'intact')
}

async function writeRandomly(play: Play, count: number): Promise<void> {
  for (let step = 0; step < count; step++) {
    const name = play.random.pick(names)
    const exists = play.newest.get(name) !== undefined && play.fates.get(name) === 'intact'
    await write(play, name, exists && play.random.chance(0.3))
  }
}

function harmSource({ random, server, fates, firstHarm, harmsLog }: Play): void {
  const files = new Files(join(server.directory, 'store-1', 'volumes'))
  const volume = random.pick(files.paths((path) => path.endsWith('.volume')))
  for (let count = firstHarm === 'flip' ? 10 : random.between(0, 3); count > 0; count--)
    server.transcript.push(harm(volume, 'flip', random))
  server.transcript.push(harm(volume, firstHarm, random))
  if (harmsLog) server.transcript.push(harm(volume.replace(/volume$/, 'index'), random.pick(harms), random))
  for (const [name, fate] of files.fates()) fates.set(name, fate)
  server.transcript.push(`# ${[...fates].map((entry) => entry.join(' is ')).join(', ')}`)
}

/** A start refuses the disk if its logs do not account for what the volumes have lost. The owner then accepts that loss. */
async function startAfterDamage({ server, harmsLog }: Play): Promise<void> {
  try {
    await server.start()
  } catch (error) {
    if (!harmsLog || !server.process?.stderr.includes('lacks writes')) throw error
    await server.stop()
    await server.run('machine', 'promote', '--yes')
    await server.start()
  }
}

/** With `--keep 1`, only a loss keeps an earlier generation. A source that cannot know what it has lost may need `--force`. */
async function backUp({ server, target, isLarge, harmsLog }: Play): Promise<number | null> {
  const words = ['backup', server.directory, target, '--keep', '1', ...(isLarge ? ['--split'] : [])]
  let { code } = await server.command(...words)
  if (code === 1 && harmsLog) ({ code } = await server.command(...words, '--force'))
  expect([0, 3], 'the exit code of the backup').toContain(code)
  return code
}

/** Backs up, damages a copy of the target, and restores that. */
async function checkRestore(play: Play): Promise<void> {
  const { random, server } = play
  await backUp(play)
  const copy = temporaryDirectory()
  cpSync(play.target, copy, { recursive: true })
  const files = new Files(join(copy, 'segments'))
  const harmsCatalogue = random.chance(0.25)
  for (const path of files.paths((_, bytes) => harmsCatalogue || bytes.readUInt16BE() !== 0x1f8b))
    if (random.chance(0.5)) server.transcript.push(harm(path, random.pick(harms), random))
  const restored = new TestServer()
  const { code, stderr } = await server.command('restore', copy, restored.directory, '--skip-damaged')
  expect([0, 3], 'the exit code of the restore').toContain(code)

  const isAnnounced = harmsCatalogue && stderr.includes('earlier versions may be served')
  const lacksVolume = harmsCatalogue && stderr.includes('lists a whole volume')
  const fates = new Map(play.fates)
  for (const name of lacksVolume ? names : files.touchedNames())
    if (isAnnounced) fates.set(name, 'traceless')
    else if (fates.get(name) === 'intact') fates.set(name, 'proven')
  const failing = await checkReads({ ...play, fates }, await restored.start())
  expect(
    names.filter((name) => stderr.includes(`  photos/${name}`)),
    'the names that the restore prints',
  ).toEqual(failing)
  for (const name of play.restoresBeforeStart ? names : [])
    if (fates.get(name) === 'torn' && !stderr.includes(name))
      expect((await restored.read(name))?.toString().trimEnd(), `${name} is torn`).toBe(play.newest.get(name))
  if (failing.length > 0) expect(code).toBe(3)
  await expectAlarm(restored, failing)
  await restored.stop('SIGKILL')
}

/** Returns the names that give an error. */
async function checkReads({ newest, fates, hasLargePhotos }: Play, server: TestServer): Promise<string[]> {
  await server.untilReady()
  const failing: string[] = []
  for (const name of names) {
    const fate = fates.get(name)
    const content = (await server.read(name).catch(ifBrokenOff))?.toString().trimEnd()
    const hasFailed = content?.startsWith('status 5') || (hasLargePhotos && content === brokenOff)
    if (fate !== 'intact' && hasFailed) failing.push(name)
    else if (fate === 'intact' || fate === 'proven')
      expect(content, `${name}, whose newest write is ${fate}`).toBe(newest.get(name))
  }
  const present = names.filter((name) => fates.get(name) === 'intact' && newest.get(name) !== undefined)
  await expect.poll(() => server.names()).toEqual(expect.arrayContaining(present))
  return failing
}

/** A photo above 1 MiB is verified while it is sent, so a damaged chunk ends a response that has begun. */
function ifBrokenOff(error: unknown): string {
  if (error instanceof TypeError && error.message === 'terminated') return brokenOff
  throw error
}

async function expectAlarm(server: TestServer, failing: readonly string[]): Promise<void> {
  if (failing.length === 0) return
  const namesOne = async () => {
    const alarms = JSON.stringify((await server.status()).alarms.filter(({ code }) => code === 'PHOTOS_LOST'))
    return failing.some((name) => alarms.includes(name))
  }
  await expect.poll(namesOne, { interval: 500, message: `an alarm names ${failing.join(' or ')}` }).toBe(true)
}
