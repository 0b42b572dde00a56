// The program of the thread in which a large store reads its index logs. It writes nothing.
import { silentLog as log } from '@backpack/system'
import { parentPort, workerData } from 'node:worker_threads'
import { nodeDiskFiles as files } from './engine/disk/disk-files.js'
import { OpeningProgress } from './engine/opening-progress.js'
import { volumesDirectory } from './engine/recovery/open-directory.js'
import type { RecoveryReport, VerifiedLog } from './engine/recovery/recover-volume.js'
import { DamagedNeedles } from './engine/volume/damaged-needles.js'
import type { Volume } from './engine/volume/volume.js'
import { VolumeSet } from './engine/volume/volume-set.js'
import type { OpeningScan } from './opening/opening-scan.js'
import type { ThreadMessage, ThreadOrders } from './opening/scan-in-thread.js'
import { contentsOf, scanVolumes } from './opening/scan-volumes.js'

const reportEveryMs = 200
/** The store reads the needles that no log lists a second time, and this thread keeps their records in memory. */
const unlistedRecordsMax = 20_000

let unlistedRecords = 0
let reportAtMs = 0

function send(message: ThreadMessage, moved: ArrayBuffer[] = []): void {
  parentPort?.postMessage(message, moved)
}

function report({ doneBytes }: { doneBytes: number }): void {
  if (performance.now() < reportAtMs) return
  reportAtMs = performance.now() + reportEveryMs
  send(doneBytes)
}

function onUnlisted(): void {
  if (++unlistedRecords > unlistedRecordsMax) throw new Error('The index logs lack too many records')
}

function verifiedLogsOf(volumes: VolumeSet, reports: readonly RecoveryReport[]): Map<number, VerifiedLog> {
  const logs = new Map<number, VerifiedLog>()
  for (const { volumeId, adopted, tornBytes, damagedRegions, indexRewritten } of reports) {
    const { file, index } = volumes.get(volumeId) as Volume
    if (indexRewritten) continue
    if (adopted + tornBytes + damagedRegions + index.markers.count > 0) continue
    logs.set(volumeId, {
      validBytes: index.sizeBytes,
      records: index.recordCount,
      coversToBytes: file.committedBytes,
    })
  }
  return logs
}

async function run({ path, ...orders }: ThreadOrders): Promise<void> {
  const directory = volumesDirectory(path)
  const progress = await OpeningProgress.open(directory, report)
  const reading = { path, files, log, progress, onUnlisted, writable: false }
  const damaged = DamagedNeedles.open(reading)
  // Node closes the files when the thread ends.
  const volumes = new VolumeSet({ files, directory, damaged, storeId: 0, volumeBytesMax: 0 })
  const { scan, reports } = await scanVolumes(volumes, { ...reading, scanOptions: { ...orders, progress } })
  const { result } = scan as OpeningScan
  send(
    { result, contents: contentsOf(volumes), verifiedLogs: verifiedLogsOf(volumes, reports) },
    result.table.segments.flatMap((segment) => (segment ? [segment.words.buffer as ArrayBuffer] : [])),
  )
}

await run(workerData as ThreadOrders)
