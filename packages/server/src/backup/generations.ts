// The states of a backup: backup.json is the latest, and each earlier one has a manifest in `generations`.
import { formatLocalTime } from '@backpack/system'
import { dataFiles } from '../directory/data-directory.js'
import { refuse } from './problems.js'
import { type BackupContents, readManifest, readManifestFile } from './manifest.js'
import type { Target } from './open-target.js'
import type { BackupFiles } from './volumes/backup-files.js'

const folder = 'generations'
const pathPattern = /^generations\/(\d{4}-\d\d-\d\dT\d\d)(\d\d)(\d\d\.\d{3}Z)\.json$/

export interface Generation {
  /** The path of its manifest. */
  readonly path: string
  readonly createdAtMs: number
  readonly lossAtMs?: number | undefined
  /** Undefined if the manifest is damaged. */
  readonly contents: BackupContents | undefined
}

export function generationOf(contents: BackupContents): Generation {
  const { createdAt, loss } = contents
  const path = `${folder}/${createdAt.replaceAll(':', '')}.json`
  return { path, createdAtMs: Date.parse(createdAt), lossAtMs: loss?.atMs, contents }
}

export function isCertain({ contents }: Generation): boolean {
  return contents !== undefined && contents.isUncertain !== true
}

/** The newest first. After a kill, the first one may be the state that backup.json still has. */
export async function readEarlierGenerations(files: BackupFiles): Promise<Generation[]> {
  const generations: Generation[] = []
  for (const path of [...(await files.list(folder)).keys()].sort().reverse()) {
    const createdAtMs = Date.parse(pathPattern.exec(path)?.slice(1).join(':') ?? '')
    if (Number.isNaN(createdAtMs)) continue
    const manifest = await readManifestFile(files, path)
    if (manifest === 'missing') continue
    const contents = typeof manifest === 'object' ? manifest.contents : undefined
    generations.push({ path, createdAtMs, lossAtMs: contents?.loss?.atMs, contents })
  }
  return generations
}

/** All states for a reader, with the latest first. Refuses a target that has none. */
export async function readGenerations(
  target: Target,
): Promise<{ generations: Generation[]; problems: string[] }> {
  const { name, files } = target
  const earlier = await readEarlierGenerations(files)
  const manifest = await readManifest(files).catch((error: unknown) => {
    if (!earlier.some(({ contents }) => contents !== undefined)) throw error
  })
  if (manifest?.state === 'complete') {
    const latest = { ...generationOf(manifest.contents), path: dataFiles.backup }
    const problems = manifest.isSpare
      ? [`${files.nameOf(latest.path)} is damaged, so its spare copy was used`]
      : []
    return {
      generations: [latest, ...earlier.filter((each) => each.createdAtMs !== latest.createdAtMs)],
      problems,
    }
  }
  if (earlier.length > 0)
    return {
      generations: earlier,
      problems: ['The manifest of the latest state cannot be read, so only earlier ones are available'],
    }
  if (manifest === undefined)
    refuse(
      `${name} is not a backup: it has no ${dataFiles.backup}`,
      target.isOffSite
        ? 'Check the bucket and the folder.'
        : 'Check that its disk is mounted. The order is: backpack restore <backup> <directory>',
    )
  if (manifest.state === 'empty')
    refuse(`The first backup to ${name} has not finished`, 'Run `backpack backup` again: it resumes.')
  refuse(`${name} is an unfinished restore, not a backup`, `Run it again: backpack restore <backup> ${name}`)
}

/** The newest first. The order of the runs is another one if a clock was wrong. */
export function byTime(generations: readonly Generation[]): Generation[] {
  return generations.toSorted((one, other) => other.createdAtMs - one.createdAtMs)
}

/** The last state until the time, or that of the last run. A damaged one is refused, and never replaced by another in silence. */
export function pickGeneration(generations: readonly Generation[], atMs = Infinity): BackupContents {
  const dated = byTime(generations)
  const picked = atMs === Infinity ? generations[0] : dated.find(({ createdAtMs }) => createdAtMs <= atMs)
  const advice = 'Choose another time. `backpack restore --list` shows the generations.'
  if (picked === undefined)
    refuse(
      `The backup has no state until ${formatLocalTime(atMs)}: its oldest is of ${formatLocalTime(dated.at(-1)?.createdAtMs ?? 0)}`,
      advice,
    )
  return (
    picked.contents ?? refuse(`The generation of ${formatLocalTime(picked.createdAtMs)} is damaged`, advice)
  )
}
