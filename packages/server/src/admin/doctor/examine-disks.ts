// Checks the disks of a server, for `backpack doctor`.
import type { ClusterSnapshot, ClusterTree } from '@backpack/cluster-model'
import { type Finding, workerBytes, workerCountOf } from '@backpack/command-line'
import { canUploadElsewhere } from '@backpack/coordinator/core'
import { imageMemoryBytes } from '@backpack/coordinator/internal'
import { messageOf } from '@backpack/protocol'
import { examineProcess, examineStore, type StoreSize } from '@backpack/store/internal'
import { countOf, shellWord, untilDiskResponds, within } from '@backpack/system'
import { resolve } from 'node:path'
import { countDamaged } from '../../disks/count-damaged.js'
import { volumeBytesFor, whyAbsent } from '../../disks/inspect-disk.js'
import { localStoresIn } from '../../disks/local-stores.js'
import { queryStats } from '../../disks/query-stats.js'
import { optionIn, parseStartOptions, readStartOptions } from '../../options/start-options.js'

/** The bodies of uploads and downloads that a busy server holds. */
const bufferBytes = 144 * 1024 ** 2
const hangMs = 10_000

export async function examineDisks(
  directory: string,
  { tree, snapshot }: { readonly tree: ClusterTree; readonly snapshot: ClusterSnapshot },
  { reserveBytes, isStopped }: { readonly reserveBytes: number | undefined; readonly isStopped: boolean },
  signal: AbortSignal,
): Promise<Finding[]> {
  const findings: Finding[] = []
  const damage = new Map<string, string>()
  const shardOf = (id: string) =>
    [...snapshot.shards.values()].find(({ nodes }) => nodes.some((node) => node.id === id))?.id
  const reports = await queryStats(snapshot.servers.values(), signal)
  const stores = localStoresIn({ snapshot })
  const sizes: StoreSize[] = []
  const stopped: { id: string; path: string }[] = []
  for (const store of stores) {
    // The checks would wait for it, and its alarm is among the findings.
    if (reports.get(store.id)?.figures.diskLoad.slowForMs !== undefined) continue
    const path = resolve(directory, store.directory)
    const absence = await whyAbsent(path, store)
    if (absence !== undefined) {
      const remedy = `Mount the disk. If it has a new path, give that to \`backpack start\` with --disk. If it is lost: backpack disk replace ${shellWord(path)} <empty directory>`
      findings.push({ check: 'disks', state: 'fail', says: `The disk ${path} ${absence}`, remedy })
      continue
    }
    // An idle store has not noticed that, and the checks below would block the main thread.
    const responded = untilDiskResponds(path).then(() => true)
    if ((await within(hangMs, responded)) === undefined) {
      const remedy = 'Check it with `dmesg` and `smartctl`'
      findings.push({ check: 'disks', state: 'fail', says: `The disk ${path} hangs`, remedy })
      continue
    }
    const volumeBytesMax = await volumeBytesFor(path)
    for (const finding of await examineStore({ path, reserveBytes, volumeBytesMax }, sizes)) {
      const { check, state, says } = finding
      if (state === 'ok' && check === 'clock' && findings.some((each) => each.check === check)) continue
      const own = { ...finding, says: `Disk ${path}: ${says}` }
      if (check !== 'space' || state === 'ok' || finding.code === 'DISK_TOO_SMALL') findings.push(own)
      else if (canUploadElsewhere(snapshot, shardOf(store.id)))
        findings.push({ check, state: 'ok', says: `${own.says}, but another shard has room` })
      else findings.push({ ...own, remedy: 'Add disks with `backpack grow`, or free some space' })
    }
    // A running server reports damage in its alarms.
    if (isStopped && store.storeUuid !== undefined) stopped.push({ id: store.id, path })
  }
  findings.push(...(await examineLimits(tree, sizes, stores.length - sizes.length)))
  for (const { id, path } of stopped) {
    if (findings.some(({ check, state }) => check === 'memory' && state === 'fail')) continue
    try {
      const count = await countDamaged(path)
      if (count > 0) damage.set(id, `Disk ${path} has ${countOf(count, 'lost or damaged photo')}`)
    } catch (error) {
      const says = `Disk ${path} was not checked for lost photos: ${messageOf(error)}`
      findings.push({ check: 'photos', state: 'warn', says })
    }
  }
  for (const [id, says] of damage) {
    const hasOtherCopy = snapshot.shards.get(shardOf(id) ?? '')?.nodes.some((node) => !damage.has(node.id))
    const remedy = `List those that no other copy has: backpack lost --file ${shellWord(directory)}`
    findings.push({ check: 'photos', state: hasOtherCopy === false ? 'fail' : 'warn', says, remedy })
  }
  return findings
}

/** The options of the last start say how many workers there are. */
async function examineLimits(
  tree: ClusterTree,
  sizes: readonly StoreSize[],
  unmeasured: number,
): Promise<Finding[]> {
  if (sizes.length === 0) return []
  const options = parseStartOptions(await readStartOptions(tree))
  const loadBytes = (memoryBytes: number) => {
    const workers = workerCountOf(optionIn(options, 'workers')?.value, { memoryBytes })
    return bufferBytes + imageMemoryBytes(memoryBytes) + (workers > 1 ? workers * workerBytes : 0)
  }
  const gap =
    unmeasured === 0 ? '' : `. This leaves out ${countOf(unmeasured, 'disk')} that could not be read`
  return (await examineProcess(sizes, { loadBytes })).map((finding) => ({
    ...finding,
    says: finding.says + gap,
  }))
}
