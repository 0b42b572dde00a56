// Restores names in a key map that has lost some of them, although its position says that it is complete.
import { actAsOwner, CliError } from '@backpack/command-line'
import { DirectoryLock } from '../../engine/disk/directory-lock.js'
import { nodeDiskFiles } from '../../engine/disk/disk-files.js'
import type { IndexRecord } from '../../engine/volume/index-format.js'
import { createKeyMap } from '../../engine/key-map/create-key-map.js'
import type { KeyMap, LocationSource } from '../../engine/key-map/key-map.js'
import { LocationIndex } from '../../engine/key-map/location-index.js'
import { replacesNeedle } from '../../engine/key-map/newest-needle.js'
import { resolveOptions, type StoreOptions } from '../../engine/options.js'
import { readIdentity, recoverVolumes, volumesDirectory } from '../../engine/recovery/open-directory.js'
import { DamagedNeedles } from '../../engine/volume/damaged-needles.js'
import { VolumeSet } from '../../engine/volume/volume-set.js'
import { noteLog } from '../open-store.js'

const pageRecords = 1024

interface Newest {
  readonly volumeId: number
  readonly record: IndexRecord
}

interface RestoreOptions {
  readonly keyMap: NonNullable<StoreOptions['keyMap']>
  readonly volumeId: number
  readonly signal: AbortSignal
  readonly onRestore: (name: string) => void
}

/**
 * Looks up every name of a volume in the key map and publishes those that are missing. Each name gets its newest needle from any
 * volume, so nothing comes back that was overwritten or deleted later. Returns the number of missing names. Throws
 * DIRECTORY_LOCKED while a daemon runs, FORMAT_UNKNOWN, KEY_MAP_AWAY and KEY_MAP_REFUSED.
 */
export async function restoreKeys(path: string, restore: RestoreOptions): Promise<number> {
  const options = resolveOptions({ path, keyMap: restore.keyMap, log: noteLog })
  const { files, log } = options
  const identity = await readIdentity(path, { files, writable: false, log })
  actAsOwner(path)
  const lock = await DirectoryLock.take(path)
  try {
    const { storeId } = identity
    const directory = volumesDirectory(path)
    const damaged = DamagedNeedles.open({ files, path, writable: true, log })
    const { volumeBytesMax } = options
    const volumes = new VolumeSet({ files, directory, storeId, volumeBytesMax, damaged })
    volumes.adopt((await recoverVolumes(path, { files: nodeDiskFiles, writable: true, log })).volumes)
    try {
      const source = new LocationIndex(volumes)
      const keyMap = await createKeyMap({ options, hashKey: identity.hashKey, source })
      try {
        keyMap.requireWritable?.()
        return await restoreMissing(keyMap, source, restore)
      } finally {
        await keyMap.close()
      }
    } finally {
      await volumes.close()
    }
  } finally {
    await lock.release()
  }
}

async function restoreMissing(
  keyMap: KeyMap,
  source: LocationSource,
  { volumeId, signal, onRestore }: RestoreOptions,
): Promise<number> {
  const toBytes = source.ends().get(volumeId)
  if (toBytes === undefined) throw new CliError(`There is no volume ${volumeId}.`)
  const missing = new Map<string, Newest | undefined>()
  for await (const page of source.pages({ volumeId, fromBytes: 0, toBytes }, pageRecords)) {
    signal.throwIfAborted()
    for (const { name } of page) {
      if ((await keyMap.find(name)) === undefined) missing.set(name.toString('utf8'), undefined)
    }
  }
  if (missing.size === 0) return 0
  await findNewest(missing, source)
  for (const [name, newest] of [...missing].reverse()) {
    signal.throwIfAborted()
    if (newest === undefined) continue
    onRestore(name)
    await publish(keyMap, source, newest)
  }
  return missing.size
}

async function findNewest(missing: Map<string, Newest | undefined>, source: LocationSource): Promise<void> {
  await source.forEach((cursor) => {
    const name = cursor.bytes.toString('utf8', cursor.nameStart, cursor.nameEnd)
    if (!missing.has(name)) return
    const present = missing.get(name)
    const record = cursor.record()
    const { volumeId } = cursor
    if (present !== undefined) {
      const other = { ...present.record, volumeId: present.volumeId }
      if (!replacesNeedle(source, { ...record, volumeId }, other)) return
    }
    missing.set(name, { volumeId, record })
  })
}

async function publish(keyMap: KeyMap, source: LocationSource, { volumeId, record }: Newest): Promise<void> {
  const { name, version, offsetBytes, lengthBytes, tombstone } = record
  const entry = { volumeId, offsetBytes, lengthBytes, tombstone }
  const endBytes = source.ends().get(volumeId) ?? 0
  await keyMap.publish([{ name, entry, version, replaces: undefined }], { volumeId, endBytes })
}
