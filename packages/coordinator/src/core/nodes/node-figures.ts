// Takes from the /-/stats of a store what the cluster needs.
import { storeUuidPattern } from '@backpack/protocol'
import { aheadOf } from '../clock/cluster-clock.js'
import type { IndexBuild, NodeFigures } from './measurements.js'
import { type DaemonLog, diskIdentitySchema, jobStatusSchema } from '@backpack/system'
import { openToSchema } from '@backpack/store-client'
import * as z from 'zod'
import { diskReportSchema } from './node-disks.js'

const count = z.number().max(Number.MAX_SAFE_INTEGER)
const fraction = z.number().min(0).max(1)
const indexSchema = z
  .object({
    state: z.string(),
    progress: fraction.default(0),
    attributes: z
      .object({ done: count.min(0), total: count.min(1) })
      .optional()
      .catch(undefined),
  })
  .optional()
  .catch(undefined)
const statsSchema = z.object({
  uuid: z.string().regex(storeUuidPattern).optional(),
  usedBytes: count.min(0),
  availableBytes: count.min(0).nullish(),
  disk: diskIdentitySchema.optional().catch(undefined),
  deletedSpace: z.object({
    retainedBytes: count,
    garbageBytes: count,
    obstacle: z.string().optional(),
    lackingBytes: count.optional(),
    yields: z.boolean().optional(),
    yieldedUntilMs: z
      .int()
      .min(0)
      .max(2 ** 48)
      .optional(),
  }),
  retention: z.object({
    keepDeletedMs: count.optional(),
    yields: z.boolean(),
    guaranteedMs: count,
    eraseAfterMs: count.optional(),
    revision: count,
    isAwaited: z.boolean(),
    hasRoomElsewhere: z.boolean().optional(),
  }),
  clockMs: count.min(0),
  highestVersionMs: count.min(0),
  tombstonesSafeBeforeMs: count,
  replacedNeedles: count.min(0),
  needsClusterTime: z.boolean(),
  fences: z.object({ digestsModel: count }),
  // -1 means that the store's key map does not count its names.
  keyMap: z.object({ names: count.min(-1), tombstones: count.min(-1) }),
  ready: z.boolean(),
  diskLoad: diskReportSchema,
  refusesListings: z.boolean(),
  volumes: z.array(z.object({ sealed: z.boolean() })),
  damagedBlobs: z.object({ count: count.min(0), names: z.array(z.string()).optional() }),
  rolledBack: z
    .object({ count: count.min(0), writes: z.array(z.object({ name: z.string() })).default([]) })
    .optional()
    .catch(undefined),
  nameIndex: indexSchema,
  changeIndex: indexSchema,
  scrub: z
    .object({
      startedAtMs: count,
      progress: fraction,
      readBytes: count,
      periodMs: count.positive(),
      totalBytes: count,
    })
    .optional()
    .catch(undefined),
  sizes: z
    .object({
      count,
      diskBytes: count,
      bytesMax: count,
      limitedBy: z.enum(['size', 'memory', 'disk']),
      usedRatio: fraction,
      evictionAgeMs: count.optional(),
      room: z.object({ sizeBytes: count, diskBytes: count, count: count.optional() }),
    })
    .optional()
    .catch(undefined),
  jobs: z.array(jobStatusSchema).optional().catch(undefined),
  openTo: openToSchema,
  packageVersion: z.string().max(64),
})

/** `queriedAtMs` is when the store was queried, by this clock. Undefined if the response is not that of a store. */
export function figuresOf(stats: unknown, queriedAtMs: number): NodeFigures | undefined {
  const parsed = statsSchema.safeParse(stats)
  if (!parsed.success) return undefined
  const { uuid: storeUuid, usedBytes, availableBytes, keyMap, clockMs, ready, packageVersion } = parsed.data
  const blobs = keyMap.names < 0 ? undefined : keyMap.names - Math.max(0, keyMap.tombstones)
  return {
    usedBytes,
    availableBytes: availableBytes ?? undefined,
    disk: parsed.data.disk,
    deletedSpace: parsed.data.deletedSpace,
    retention: parsed.data.retention,
    blobs,
    names: blobs === undefined ? undefined : keyMap.names,
    tombstonesSafeBeforeMs: parsed.data.tombstonesSafeBeforeMs,
    replacedNeedles: parsed.data.replacedNeedles,
    storeUuid,
    clockAheadMs: aheadOf(clockMs, { fromMs: queriedAtMs, toMs: Date.now() }),
    clockMs,
    highestVersionMs: parsed.data.highestVersionMs,
    needsClusterTime: parsed.data.needsClusterTime,
    digestsModel: parsed.data.fences.digestsModel,
    isReady: ready,
    refusesListings: parsed.data.refusesListings,
    diskLoad: parsed.data.diskLoad,
    sealedVolumes: parsed.data.volumes.filter(({ sealed }) => sealed).length,
    damagedBlobs: parsed.data.damagedBlobs.count,
    damagedNames: parsed.data.damagedBlobs.names,
    rolledBack: parsed.data.rolledBack,
    isErasureFailing: parsed.data.jobs?.find(({ name }) => name === 'erasure')?.failing,
    failingJobs: parsed.data.jobs?.filter(({ failing }) => failing),
    indexBuilds: indexBuildsOf(parsed.data),
    scrub: parsed.data.scrub,
    variants: parsed.data.sizes,
    openTo: parsed.data.openTo,
    packageVersion,
  }
}

function indexBuildsOf({ nameIndex, changeIndex }: z.output<typeof statsSchema>): IndexBuild[] | undefined {
  const builds: IndexBuild[] = []
  if (nameIndex?.state === 'making') builds.push({ kind: 'name-index', progress: nameIndex.progress })
  else if (nameIndex?.attributes !== undefined)
    builds.push({ kind: 'name-attributes', progress: nameIndex.attributes.done / nameIndex.attributes.total })
  if (changeIndex?.state === 'making') builds.push({ kind: 'change-index', progress: changeIndex.progress })
  return builds.length === 0 ? undefined : builds
}

/** Logs the stores whose clocks differ from that of this coordinator. */
export class ClockCheck {
  readonly #log: DaemonLog
  readonly #differenceMsMax: number
  /** The nodes whose difference was logged. */
  readonly #logged = new Set<string>()

  constructor({ log, differenceMsMax }: { log: DaemonLog; differenceMsMax: number }) {
    this.#log = log
    this.#differenceMsMax = differenceMsMax
  }

  /** Logs once for each node that its clock differs, and once that it does not any more. */
  note(responded: ReadonlyMap<string, NodeFigures>): void {
    for (const [server, { clockAheadMs }] of responded) {
      const differs = Math.abs(clockAheadMs) > this.#differenceMsMax
      if (differs === this.#logged.has(server)) continue
      if (differs) {
        this.#logged.add(server)
        const where = clockAheadMs > 0 ? 'ahead of' : 'behind'
        const message = `this clock is ${where} that of a store: synchronise both with NTP`
        this.#log.warn({ server, clockAheadMs }, message)
      } else {
        this.#logged.delete(server)
        this.#log.info({ server }, 'this clock and that of a store agree again')
      }
    }
  }
}
