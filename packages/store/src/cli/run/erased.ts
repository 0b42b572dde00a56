import {
  exitCodes,
  formatTable,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  Progress,
  showName,
} from '@backpack/command-line'
import { countOf, formatCount } from '@backpack/system'
import { isAbsolute } from 'node:path'
import type { NeedleOnDisk } from '../../maintenance/erase/find-name.js'
import { findObject } from '../../maintenance/erase/find-object.js'
import { MeantNames } from '../../maintenance/erase/meant-names.js'
import { formatVersion, versionMs } from '../../engine/volume/blob-version.js'
import { encodeName } from '../../engine/volume/blob-name.js'
import * as z from 'zod'

const schema = z.object({ directory: pathArgument, name: z.string(), json: z.boolean() })

const meanings: Record<NeedleOnDisk['state'], string> = {
  present: 'the current blob',
  deleted: 'tombstone; contains only the name',
  erased: 'all zeros, except the name',
  old: 'OLD BYTES',
}

interface Places {
  readonly directories: readonly string[]
  /** The disks and replicas of a server that cannot be read here. */
  readonly unread: readonly string[]
  /** The namespaces of a server's buckets. Undefined for a single store. */
  readonly namespaces?: readonly string[]
  /** The names of the buckets that strip leading slashes. */
  readonly stripping?: readonly string[]
  readonly shards?: readonly string[]
  /** Returns the versions whose metadata is in a server's log of events. */
  readonly findInEvents?: (meant: Pick<MeantNames, 'matchesKey'>) => Promise<string[]>
}

export function runErased(given: unknown, signal: AbortSignal): Promise<number> {
  return searchErased(given, { directories: [parseArguments(schema, given).directory], unread: [] }, signal)
}

/** Searches the places for the name on the command line, and prints the result. Returns the exit code. */
export async function searchErased(given: unknown, places: Places, signal: AbortSignal): Promise<number> {
  const { name, json } = parseArguments(schema.omit({ directory: true }), given)
  // Throws NAME_INVALID and NAME_TOO_LONG. The URL of a valid name may be longer.
  if (!name.includes('/')) encodeName(name)
  const meant = new MeantNames(name, places.stripping)
  const progress = new Progress({ label: 'searching volumes', enabled: !json })
  let volumes = 0
  const { needles, unknownBytes, unownedBytes, erasedBefore, ...found } = await findObject(
    places.directories,
    meant,
    {
      signal,
      onVolumes: (count) => progress.setTotal((volumes += count)),
      onVolume: () => progress.advance(),
    },
  ).finally(() => progress.stop())
  const namespaces = [...found.namespaces, ...(places.namespaces ?? [])]
  // Where there are buckets, a name that matches nothing may only have the wrong form.
  const understood =
    needles.length > 0 || namespaces.length === 0 || meant.namesObjectIn(namespaces, places.shards)
  const old = needles.filter(({ state }) => state === 'old')
  // New tags change a version, but not its time.
  const presentMs = needles.flatMap(({ state, version }) => (state === 'present' ? versionMs(version) : []))
  const logged = (await places.findInEvents?.(meant)) ?? []
  const isLater = (version: bigint) => meant.isFolder && erasedBefore !== undefined && version > erasedBefore
  const events = logged
    .map((version) => BigInt(`0x${version}`))
    .filter((version) => !isLater(version) && !presentMs.includes(versionMs(version))).length
  const doubts = [
    (meant.isFolder
      ? presentMs.length > 0
      : erasedBefore !== undefined && presentMs.some((ms) => ms < versionMs(erasedBefore))) &&
      (erasedBefore === undefined
        ? 'The folder has objects, and was never erased. To erase it, run `backpack erase`.'
        : 'Some objects are older than their erasure, and still exist. Repeat `backpack erase`.'),
    events > 0 &&
      `Its metadata is left in ${countOf(events, 'event')}. A server with an erasure period removes an event after its delivery. \`backpack bucket notify BUCKET --failed\` lists the events that are refused.`,
    old.length > 0 && adviceFor(old),
    unknownBytes > 0 &&
      `${formatCount(unknownBytes)} bytes in damaged parts of volumes may belong to any blob. \`backpack check\` shows where. A store with --erase-after overwrites them.`,
    unownedBytes > 0 &&
      `${formatCount(unownedBytes)} bytes are parts of multipart uploads that no longer name their object, so they may belong to this one.`,
    !understood &&
      'This proves nothing, because it is not the name of one object or folder in a known bucket. Give it as BUCKET/KEY or BUCKET/FOLDER/, as its URL, or as SHARD:NAME if it is outside of buckets.',
    ...places.unread.map((place) =>
      !isAbsolute(place)
        ? `The ${/^https?:/.test(place) ? 'replica' : 'disk'} ${showName(place)} was not examined. Run this command on its machine too.`
        : `The disk ${showName(place)} is missing, and may still have the data. Mount it, and repeat this command.`,
    ),
  ].filter((doubt) => doubt !== false)
  const erased = doubts.length === 0
  const { unread } = places
  if (json)
    printJson({
      name,
      erased,
      understood,
      unknownBytes,
      unownedBytes,
      ...(events > 0 && { events }),
      unread,
      needles: needles.map(toPlain),
    })
  else if (meant.isFolder) printSummary(needles, doubts)
  else print(name, needles, doubts)
  return erased ? exitCodes.done : exitCodes.failed
}

function toPlain({ version, goneByMs, start: _start, ...needle }: NeedleOnDisk): object {
  const goneBy = goneByMs === undefined ? undefined : new Date(goneByMs).toISOString()
  return { ...needle, version: formatVersion(version), storedAt: storedAt(version), goneBy }
}

function storedAt(version: bigint): string {
  return new Date(versionMs(version)).toISOString()
}

/** A folder may have very many needles. The JSON lists them. */
function printSummary(needles: readonly NeedleOnDisk[], doubts: readonly string[]): void {
  printLine(
    `The disks have ${countOf(new Set(needles.map(({ name }) => name)).size, 'name')} of this folder, not counting uploads after an erasure.`,
  )
  for (const line of doubts.length > 0 ? doubts : ['None of their data remains on the disks.'])
    printLine(line)
}

function print(name: string, needles: readonly NeedleOnDisk[], doubts: readonly string[]): void {
  if (needles.length === 0)
    printLine(
      `No volume contains the name ${showName(name)}. Check its spelling: only the exact name is found.`,
    )
  const disks = new Set(needles.map(({ directory }) => directory))
  for (const directory of disks) {
    const onDisk = needles.filter((needle) => needle.directory === directory)
    if (disks.size > 1) printLine(`${showName(directory)}:`)
    const headings = ['>volume', '>offset', '>bytes', 'stored at', 'on the disk']
    const rows = onDisk.map((needle) => describe(needle, name))
    for (const line of formatTable(headings, rows)) printLine(line)
  }
  for (const doubt of doubts) printLine(doubt)
  if (doubts.length === 0 && needles.length > 0) {
    const hasPresent = needles.some(({ state }) => state === 'present')
    printLine(hasPresent ? 'Only the current blob is on the disk.' : 'None of its data remains on the disk.')
  }
}

function describe(needle: NeedleOnDisk, name: string): string[] {
  const { volumeId, offsetBytes, lengthBytes, version, state, isSize = false } = needle
  const other = needle.name === name ? '' : ` (${showName(needle.name)})`
  const places = [isSize ? `sizes/${volumeId}` : volumeId, offsetBytes, lengthBytes].map(String)
  const of = isSize && state === 'present' ? 'a variant of ' : ''
  return [...places, storedAt(version), of + meanings[state] + other]
}

function adviceFor(old: readonly NeedleOnDisk[]): string {
  const times = old.map(({ goneByMs }) => goneByMs)
  const what = `Old bytes are left in ${countOf(old.length, 'place')}.`
  if (old.some(({ name, goneByMs }) => goneByMs === undefined && name.startsWith('-/')))
    return `${what} After \`backpack erase\`, they are overwritten within a day.`
  if (times.includes(undefined)) {
    return `${what} Serve the directory with --erase-after 24h, and they are overwritten within this time.`
  }
  const latestMs = Math.max(...times.map((ms) => ms ?? 0))
  const latest = new Date(latestMs).toISOString()
  return latestMs > Date.now()
    ? `${what} The store overwrites them by ${latest}, if it is running.`
    : `${what} The store should have overwritten them by ${latest}. If it has run since then, its log says why it could not.`
}
