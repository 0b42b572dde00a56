// Bugs that the fault suites must find.
import type { Mutant } from '@backpack/test-cluster/mutants'

export const mutants: readonly Mutant[] = [
  {
    title: 'acknowledges before the sync',
    suite: 'store/test/faults/any-compaction.slow',
    edits: [
      {
        file: 'store/src/engine/blob/volume-writer.ts',
        text: "if (this.#options.durability === 'sync') await this.#options.syncer.sync(volume, endBytes)",
        replacement: '',
      },
    ],
  },
  {
    title: 'rewrites an index log without recording what its volume has lost',
    suite: 'store/test/faults/lost-data',
    edits: [
      {
        file: 'store/src/engine/recovery/recover-volume.ts',
        text: 'await options.losses?.preserve({ ...scanned, superblock, listed, sealedAtBytes })',
        replacement: '',
      },
    ],
  },
  {
    title: 'publishes a location before the data is written',
    suite: 'store/test/faults/any-compaction.slow',
    edits: [
      {
        file: 'store/src/engine/blob/volume-writer.ts',
        text: 'const endBytes = await this.#write(volume, batch, startBytes)',
        replacement: `
          let at = startBytes
          const early = batch.map(({ draft, lengthBytes }) => {
            const { name, version, tombstone, replaces } = draft
            const entry = { volumeId: volume.id, offsetBytes: at, lengthBytes, tombstone }
            at += lengthBytes
            return { name, version, replaces, entry }
          })
          this.#options.keyMap.publish(early, { volumeId: volume.id, endBytes: at })
          const endBytes = await this.#write(volume, batch, startBytes)`,
      },
      {
        file: 'store/src/engine/blob/volume-writer.ts',
        text: 'const published = this.#options.keyMap.publish(publications, { volumeId: volume.id, endBytes })',
        replacement: 'const published = undefined',
      },
    ],
  },
  {
    title: 'takes a short write for a whole one',
    suite: 'store/test/faults/any-compaction.slow',
    edits: [
      {
        file: 'store/src/engine/disk/whole-io.ts',
        text: 'pending = dropWritten(pending, written)',
        replacement: 'return',
      },
    ],
  },
  {
    title: 'does not sync the directory of a new volume',
    suite: 'store/test/faults/any-compaction.slow',
    edits: [
      {
        file: 'store/src/engine/volume/volume-file.ts',
        text: 'await files.syncDirectory(directory)',
        replacement: '',
      },
      {
        file: 'store/src/engine/volume/volume.ts',
        text: 'await files.syncDirectory(directory)',
        replacement: '',
      },
    ],
  },
  {
    title: 'tries a failed sync again',
    suite: 'store/test/faults/any-compaction.slow',
    edits: [
      {
        file: 'store/src/engine/blob/volume-syncer.ts',
        text: `    try {
      await volume.file.file.dataSync()
    } catch (cause) {
      await this.#seal(volume, cause)`,
        replacement: `    try {
      await volume.file.file.dataSync().catch(() => volume.file.file.dataSync())
    } catch (cause) {
      await this.#seal(volume, cause)`,
      },
    ],
  },
  {
    title: 'removes a volume before the copies are synced',
    suite: 'store/test/faults/any-compaction.slow',
    edits: [
      {
        file: 'store/src/store-writers.ts',
        text: "name: 'moved',\n      durability: 'sync'",
        replacement: "name: 'moved',\n      durability: 'os'",
      },
      {
        file: 'store/src/maintenance/compact/volume-remover.ts',
        text: 'for (const writer of this.#context.writers) await writer.sync()',
        replacement: '',
      },
    ],
  },
  {
    title: 'moves a location without comparing it',
    suite: 'store/test/faults/any-compaction.slow',
    edits: [
      {
        file: 'store/src/maintenance/compact/move-needle.ts',
        text: "return mover.holding(name.toString('utf8'), async () => {",
        replacement: 'return mover.holding(String(Math.random()), async () => {',
      },
    ],
  },
  {
    title: 'drops a tombstone while there is an older photo',
    suite: 'store/test/faults/any-compaction.slow',
    edits: [
      {
        file: 'store/src/maintenance/compact/liveness-scan.ts',
        text: 'if (entry.tombstone && !isErased(cursor)) result.needTombstone.add(cursor)',
        replacement: '',
      },
    ],
  },
  {
    title: 'decides between equal needles by their places alone',
    suite: 'store/test/faults/compaction-flips.slow',
    edits: [
      {
        file: 'store/src/engine/key-map/newest-needle.ts',
        text: 'if (damaged !== source.isDamaged(other)) return !damaged',
        replacement: '',
      },
    ],
  },
]
