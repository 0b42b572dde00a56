// `backpack erased` reads the disk and says whether anything of a blob is left.
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { openStore } from '../helpers/open-store.js'
import { indexPath, volumePath } from '../helpers/volume-on-disk.js'
import { backpack, startServe } from './backpack.js'

interface Report {
  readonly erased: boolean
  readonly unknownBytes: number
  readonly needles: readonly { name: string; state: string; goneBy?: string; offsetBytes: number }[]
}

async function reportOn(path: string, name: string): Promise<Report & { code: number | null }> {
  const { code, stdout, stderr } = await backpack(['erased', path, name, '--json'])
  expect(stderr).toBe('')
  return { ...(JSON.parse(stdout) as Report), code }
}

/** Erasing takes several writes, so zeros in the data do not show that it is complete. */
async function untilErased(path: string, name: string): Promise<void> {
  const erased = { code: 0, needles: [{ state: 'erased' }, {}] }
  await expect.poll(() => reportOn(path, name)).toMatchObject(erased)
}

async function overwritten(): Promise<string> {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  await store.put('cat.jpg', Buffer.from('the first cat'))
  await store.put('cat.jpg', Buffer.from('the second cat'))
  await store.put('dog.jpg', Buffer.from('a dog'))
  await store.close()
  return path
}

test('it reports old bytes with their location, says what to do, and exits with 1', async () => {
  const path = await overwritten()
  const { code, stdout } = await backpack(['erased', path, 'cat.jpg'])
  expect(code).toBe(1)
  expect(stdout).toMatch(
    /volume +offset +bytes +stored at +on the disk\n +1 +64 .*OLD BYTES\n +1 .*the current blob\n/,
  )
  expect(stdout).toContain('Old bytes are left in 1 place. Serve the directory with --erase-after 24h')
  expect(await reportOn(path, 'cat.jpg')).toMatchObject({
    ...{ code: 1, erased: false, unknownBytes: 0 },
    needles: [{ state: 'old', offsetBytes: 64 }, { state: 'present' }],
  })
  expect(await reportOn(path, 'dog.jpg')).toMatchObject({ code: 0, needles: [{ state: 'present' }] })
})

test('beside a running store it reports the erasure deadline, and later that the bytes are gone', async () => {
  const path = await overwritten()
  const { url } = await startServe(path, ['--erase-after', '1h'])
  expect((await fetch(`${url}dog.jpg`, { method: 'DELETE' })).ok).toBe(true)
  const { code, stdout } = await backpack(['erased', path, 'dog.jpg'])
  expect(code).toBe(1)
  expect(stdout).toMatch(/The store overwrites them by \d{4}-\d\d-\d\dT.*Z, if it is running\./)
  const { needles } = await reportOn(path, 'dog.jpg')
  const goneByMs = Date.parse(needles[0]?.goneBy ?? '')
  expect(Math.abs(goneByMs - Date.now() - 3_600_000)).toBeLessThan(600_000)
  writeFileSync(join(path, 'erase.json'), '{"eraseAfterMs":1}')
  expect((await backpack(['erased', path, 'dog.jpg'])).stdout).toMatch(
    /The store should have overwritten them by .*its log says why/,
  )
})

test('once the store has erased a blob, it finds only zeros, in every spelling of the name', async () => {
  const path = temporaryDirectory()
  const name = 'Café 1.jpg'
  const store = await openStore({ path, eraseAfterMs: 100, flushIntervalMs: 10 })
  await store.put(name, Buffer.from('a secret'))
  await store.delete(name)
  await untilErased(path, name)
  expect(readFileSync(volumePath(path)).includes('secret')).toBe(false)
  for (const spelling of [name, name.normalize('NFD'), 'Caf%C3%A9%201.jpg', '/Caf%C3%A9%201.jpg']) {
    const report = await reportOn(path, spelling)
    expect(report, spelling).toMatchObject({ code: 0, erased: true })
    expect(report.needles.map(({ state }) => state)).toEqual(['erased', 'deleted'])
  }
  const { stdout } = await backpack(['erased', path, name])
  expect(stdout).toContain('all zeros, except the name')
  expect(stdout).toContain('None of its data remains on the disk.')
  expect((await backpack(['erased', path, 'never stored'])).stdout).toContain('No volume contains the name')
})

test('after `backpack rebuild` and without the tombstone, an erased blob does not come back', async () => {
  const path = temporaryDirectory()
  const options = { path, eraseAfterMs: 100, flushIntervalMs: 10 }
  const store = await openStore({ ...options, volumeBytesMax: 4_096 })
  await store.put('a', Buffer.alloc(3_990, 'secret'))
  await store.delete('a')
  await untilErased(path, 'a')
  await store.close()
  expect((await backpack(['rebuild', path, '--quiet'])).code).toBe(0)
  expect((await backpack(['check', path])).stdout).toContain('no problems')
  for (const file of [volumePath(path, 2), indexPath(path, 2)]) rmSync(file)
  const again = await openStore({ path })
  expect(await again.openBlob('a')).toBeUndefined()
  await again.put('a', Buffer.from('an old photo from elsewhere'), { version: 1n })
  await again.close()
  expect((await (await openStore({ path })).get('a'))?.data.toString()).toBe('an old photo from elsewhere')
})

test('it does not trust the index log', async () => {
  const path = await overwritten()
  const before = readFileSync(volumePath(path))
  const store = await openStore({ path, eraseAfterMs: 100, flushIntervalMs: 10 })
  await untilErased(path, 'cat.jpg')
  await store.close()
  expect((await reportOn(path, 'cat.jpg')).code).toBe(0)
  writeFileSync(volumePath(path), before)
  expect(await reportOn(path, 'cat.jpg')).toMatchObject({
    code: 1,
    needles: [{ state: 'old' }, { state: 'present' }],
  })
})

test('damaged regions may contain bytes of any blob', async () => {
  const path = await overwritten()
  writeFileSync(volumePath(path), readFileSync(volumePath(path)).fill('X', 70, 80))
  rmSync(indexPath(path))
  const { code, stdout } = await backpack(['erased', path, 'dog.jpg'])
  expect(stdout).toMatch(/\n64 bytes in damaged parts of volumes may belong to any blob/)
  expect(code).toBe(1)
})

test('a store does not start if --keep-deleted is as long as --erase-after', async () => {
  const args = ['serve', temporaryDirectory(), '--port', '0', '--keep-deleted', '24h', '--erase-after', '1d']
  const { code, stderr } = await backpack(args)
  expect(code).toBe(2)
  expect(stderr).toContain('erase-after: must be longer than --keep-deleted')
})

test('it refuses a path that is not a store', async () => {
  const { code, stderr } = await backpack(['erased', temporaryDirectory(), 'a'])
  expect(code).toBe(1)
  expect(stderr).toContain('is not a store')
})
