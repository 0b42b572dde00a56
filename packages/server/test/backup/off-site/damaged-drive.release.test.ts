// A real MinIO whose only drive has a damaged block. Each command waits 30 s before it calls the object damaged.
// @module-tag minio
import { runHosted } from '@backpack/test-cluster/command-host'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { filesBelow, lost, Machine, serve } from '../machine.js'
import { credentials, newKey, startMinio } from './minio.js'

const photos = Object.fromEntries(
  Array.from({ length: 100 }, (_, at) => [`p${at}`, `<${at}>`.padEnd(100_000)]),
)

test.each([
  // It loses the photos in one block of MinIO, which has 1 MiB.
  { place: 'in the middle', offsetBytes: 3_500_000, restoredMin: 80, args: ['--verify-budget', 'auto'] },
  // Without its header, nothing of the segment can be decrypted.
  { place: 'at the beginning', offsetBytes: 5_000, restoredMin: 15, args: ['--verify'] },
])(
  'an object with damage $place is named, skipped and repaired',
  async ({ offsetBytes, restoredMin, args }) => {
    const minio = await startMinio(['backups'])
    const machine = Object.assign(new Machine(), { target: 's3://backups/photos' })
    const env = {
      ...credentials,
      AWS_ENDPOINT_URL: `http://127.0.0.1:${minio.port}`,
      BACKPACK_BACKUP_KEY: newKey(),
    }
    await machine.put(photos)
    await machine.backUp({ env })
    const part = filesBelow(join(minio.directory, 'backups')).find((path) => statSync(path).size > 8e6)!
    writeFileSync(part, readFileSync(part).fill(0, offsetBytes, offsetBytes + 4_096))
    const name = `${machine.target}/${/segments\/\w+\/\w+/.exec(part)![0]}`

    const directory = join(machine.root, 'partial')
    const { code, stderr } = await runHosted(
      'backpack',
      ['restore', machine.target, directory, '--skip-damaged'],
      { env },
    )
    expect([code, stderr]).toEqual([3, expect.stringContaining(`${name} is damaged`)])
    const restored = Object.entries(await (await serve({ directory })).objects()).filter(
      ([, body]) => body !== lost,
    )
    expect(restored.length).toBeGreaterThanOrEqual(restoredMin)
    expect(restored.every(([key, body]) => photos[key] === body)).toBe(true)

    expect((await machine.backUp({ env, args, endsWith: 'problems' })).notes).toContain(`Repaired ${name}`)
    await machine.restore({ env })
  },
)
