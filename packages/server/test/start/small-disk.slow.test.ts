// A server on a real file system that fills up and grows.
// @module-tag flock
// @module-tag linux
import { runHosted } from '@backpack/test-cluster/command-host'
import { canMount, fillDisk, mountSmallDisk } from '@backpack/test-cluster/small-disk'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { randomBytes } from 'node:crypto'
import { cpSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { dataFiles } from '../../src/directory/data-directory.js'
import { started } from './started.js'

/** It spans several rounds of statistics. */
const patiently = { timeout: 180_000, interval: 200 }

test.skipIf(!canMount())(
  'on a small disk it starts, stays ready when full, and takes more when the disk grows',
  async () => {
    const disk = mountSmallDisk('40m')
    const directory = join(disk.path, 'data')
    const first = await started({ directory })
    const photo = randomBytes(1_000_000)
    let stored = 0
    // A refusal can be temporary, so the uploads after it are counted too.
    const fill = async () => {
      for (; ; stored++) {
        const status = await first.status('PUT', `/photos/${stored}`, photo)
        if (status !== 200) return status
      }
    }
    await fill()
    expect(stored).toBeGreaterThan(25)
    await expect.poll(fill, patiently).toBe(507)
    await first.close()

    const { status, keys, get } = await started({ directory })
    expect([await status('GET', '/-/ready'), (await keys('photos')).length]).toEqual([200, stored])
    disk.resize('1g')
    await expect.poll(() => get('/-/cluster'), patiently).toMatch(/"capacityBytes":\d{9,}/)
    for (let more = 0; more < 20; more++) expect(await status('PUT', `/photos/more-${more}`, photo)).toBe(200)
    expect(await status('PUT', '/photos/larger-than-a-volume', Buffer.alloc(20_000_000, 'a'))).toBe(200)
    expect(await get('/photos/larger-than-a-volume')).toHaveLength(20_000_000)
  },
)

test.skipIf(!canMount())(
  'the refusal of an older disk says that a full data directory comes first',
  async () => {
    const { path } = mountSmallDisk('16m')
    const [directory, disk, older] = [join(path, 'data'), temporaryDirectory(), temporaryDirectory()]
    const first = await started({ directory, disks: [disk] })
    cpSync(disk, older, { recursive: true })
    expect(await first.status('PUT', '/photos/cat', 'cat')).toBe(200)
    await first.close()
    rmSync(disk, { recursive: true })
    renameSync(older, disk)
    writeFileSync(join(directory, dataFiles.ballast), '')
    const free = fillDisk(path)

    await expect(started({ directory })).rejects.toThrow(/lacks writes.*too full.*start the server again/)
    free()
    await expect(started({ directory })).rejects.toThrow(/older or incomplete copy(?!.*too full)/)
    expect(await runHosted('backpack', ['machine', 'promote', '--yes', '--file', directory])).toMatchObject({
      code: 0,
    })
    expect(await (await started({ directory })).keys('photos')).toEqual([])
  },
)
