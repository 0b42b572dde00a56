// Chooses the volumes that a compaction moves. The change index proposes them, so the logs of the other volumes are not read. The plan
// itself rests only on the logs and the key map.
import type { StoreChanges } from '../../changes/store-changes.js'
import type { CurrentNeedlesContext } from '../../engine/index-scan/current-needles.js'
import type { StoreRetention } from '../../engine/store-retention.js'
import { versionMs } from '../../engine/volume/blob-version.js'
import { needleKinds } from '../../engine/volume/needle-format.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import {
  garbageOf,
  isWorthMoving,
  measureVolume,
  type Needs,
  planCompaction,
  type PlanOptions,
  VolumeTally,
  type VolumeUse,
} from './measure-volume.js'
import type { TrashRules } from './trash-rules.js'

/** A volume is small below this fraction of the full size. */
const smallRatio = 1 / 16
const smallVolumesMax = 32
/** For each compaction, which adds at most one. */
const mergesMax = 2

export interface ChoiceContext extends CurrentNeedlesContext {
  readonly changes: StoreChanges
  readonly retention: Pick<StoreRetention, 'keepDeletedMs' | 'setting'>
  readonly needs: Needs
  readonly trash: TrashRules
}

export interface Choice extends PlanOptions {
  readonly volumes: readonly Volume[]
  /** Reads the log of each of these volumes, whatever the change index says. */
  readonly measuresAll: boolean
  /** If the garbage is less than this, a trash that yields makes up the difference. */
  readonly wantedBytes: number
}

/** Returns the volumes in the order of planCompaction(). Throws the errors of the key map. */
export async function chooseVolumes(context: ChoiceContext, choice: Choice): Promise<VolumeUse[]> {
  const plan = await measure(context, choice)
  const lackingBytes = plan.reduce((bytes, use) => bytes - garbageOf(use), choice.wantedBytes)
  if (choice.wantedBytes <= 0 || lackingBytes <= 0) return plan
  context.trash.yieldBytes(lackingBytes)
  return measure(context, choice)
}

/**
 * A needle moves only to a higher id, so compacting a recent volume ends the volume that the last compaction has begun. Without
 * garbage, these would pile up, each with its open files. Returns the smallest of the excess, to be moved after the plan.
 */
export async function chooseSmallVolumes(
  context: ChoiceContext,
  volumes: Pick<VolumeSet, 'all' | 'volumeBytesMax'>,
  plan: readonly VolumeUse[],
): Promise<VolumeUse[]> {
  const small = volumes
    .all()
    .filter(({ file }) => file.superblock.writer === 'moved')
    // The newest may still be filled.
    .slice(0, -1)
    .filter(({ usedBytes }) => usedBytes < smallRatio * volumes.volumeBytesMax)
    .filter(({ file, damagedRegions, index }) => !file.retired && damagedRegions === 0 && !index.isDamaged)
    .filter(({ id }) => !plan.some(({ volumeId }) => volumeId === id))
    .sort((one, other) => other.usedBytes - one.usedBytes)
  const { needs, trash } = context
  const uses: VolumeUse[] = []
  for (const volume of small.slice(smallVolumesMax).slice(-mergesMax)) {
    await trash.times.scan(context, [volume])
    uses.push(await measureVolume(context, volume, { needs, trash }))
  }
  return uses
}

async function measure(context: ChoiceContext, choice: Choice): Promise<VolumeUse[]> {
  const { retention, needs, trash } = context
  const proposed = choice.measuresAll ? undefined : await propose(context, choice)
  const volumes = proposed ?? choice.volumes
  if (proposed === undefined) trash.resetCounts()
  const onRetained = proposed === undefined ? trash.countRetained : undefined
  // Without a trash, the plan does not depend on the times.
  if (retention.keepDeletedMs !== undefined || retention.setting !== undefined)
    await trash.times.scan(context, volumes)
  const uses: VolumeUse[] = []
  for (const volume of volumes) uses.push(await measureVolume(context, volume, { needs, trash, onRetained }))
  return planCompaction(uses, choice)
}

/** Measures all volumes by the change index, and returns the ones that seem worth moving. Undefined if the index is incomplete. */
async function propose(context: ChoiceContext, choice: Choice): Promise<Volume[] | undefined> {
  const { changes, keyMap, needs, trash } = context
  const options = { needs, trash, onRetained: trash.countRetained }
  const tallies = new Map(
    choice.volumes.map((volume) => [volume.id, new VolumeTally(context, volume, options)]),
  )
  const isComplete = await changes.visitReplaced(async (names) => {
    context.throwIfStopped()
    const encoded = names.map(({ name }) => Buffer.from(name))
    const entries = await Promise.all(encoded.map(async (bytes) => keyMap.find(bytes)))
    for (const [position, { name, needles }] of names.entries()) {
      const bytes = encoded[position] as Buffer
      const present = entries[position]
      const replacements = await trash.times.replacementsOf(name, needles, present)
      for (const [
        at,
        { volumeId, offsetBytes, lengthBytes, tombstone, expirySeconds, version },
      ] of needles.entries()) {
        const needle = {
          bytes,
          nameStart: 0,
          nameEnd: bytes.length,
          volumeId,
          offsetBytes,
          lengthBytes,
          tombstone,
          expirySeconds,
          kind: needleKinds.blob,
          versionMs: versionMs(version),
          replacement: replacements[at],
        }
        tallies.get(volumeId)?.add(needle, present)
      }
    }
  })
  if (!isComplete) return undefined
  return choice.volumes.filter(({ id, index }) => {
    const tally = tallies.get(id) as VolumeTally
    tally.addRestAsLive()
    return isWorthMoving(tally.finish(), choice) || index.isDamaged
  })
}
