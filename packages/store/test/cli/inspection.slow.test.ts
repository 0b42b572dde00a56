import { runHosted } from '@backpack/test-cluster/command-host'
import { startCommand } from '@backpack/test-cluster/run-command'
import { once } from 'node:events'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { detailsChecksum, needleHeaderBytes, needleKinds } from '../../src/engine/volume/needle-format.js'
import { runDaemon } from '../helpers/daemon.js'
import { openStore } from '../helpers/open-store.js'
import { appendNeedle, flipBit, volumePath } from '../helpers/volume-on-disk.js'
import { backpack } from './backpack.js'

function jsonLines(text: string): Record<string, unknown>[] {
  return text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>)
}

/** Some blobs in a store that a daemon of this process keeps open: every command here runs beside it. */
async function servedBlobs() {
  const { store, path } = await runDaemon()
  await store.put('one.txt', Buffer.from('1'), { contentType: 'text/plain' })
  await store.put('two', Buffer.from('22'))
  await store.put('gone', Buffer.from('333'))
  await store.delete('gone')
  await store.put('two', Buffer.from('4444'))
  return { store, path, volume: join(path, 'volumes', '00000001.volume') }
}

/** Until the index log lists it, a damaged needle at the end of a volume is treated as never written. */
async function untilInLog(path: string, volumeId: number | undefined, name: string): Promise<void> {
  const log = join(path, 'volumes', `0000000${volumeId}.index`)
  await until(() => fs.readFileSync(log).includes(name), `the index log knows ${name}`)
}

test('list prints the names of live blobs in the order in which they are stored', async () => {
  const { path } = await servedBlobs()
  expect(await backpack(['list', path])).toEqual({
    code: 0,
    stdout: 'one.txt\ntwo\n',
    stderr: '',
  })
  const long = await backpack(['list', path, '--long'])
  expect(long.stdout).toMatch(/^ {6}1 B {2}\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ {2}one\.txt\n {6}4 B .* two\n$/)
})

test('list --json is one object per line, and --after resumes after a cursor', async () => {
  const { path, store } = await servedBlobs()
  const [first, second] = jsonLines((await backpack(['list', path, '--json'])).stdout)
  const { etag, version } = (await store.head('one.txt')) ?? {}
  expect(first).toMatchObject({ name: 'one.txt', sizeBytes: 1, etag, volumeId: 1, offsetBytes: 64 })
  expect(BigInt(`0x${String(first?.['version'])}`)).toBe(version)
  const rest = await backpack(['list', path, '--json', '--after', String(first?.['cursor'])])
  expect(jsonLines(rest.stdout)).toEqual([second])
})

test('the command exits quietly when the reader of standard output disconnects', async () => {
  const { store, path } = await runDaemon({ storeOptions: { durability: 'os' } })
  const name = (blob: number) => `${'long'.repeat(200)}${blob}`
  await Promise.all(Array.from({ length: 2_000 }, (_, blob) => store.put(name(blob), Buffer.from('x'))))
  const running = startCommand('backpack', ['list', path])
  await once(running.child.stdout as NodeJS.ReadableStream, 'data')
  running.child.stdout?.destroy()
  const { code, stderr } = await running.ended()
  expect({ code, stderr }).toEqual({ code: 141, stderr: '' })
})

test('info describes a blob and verifies its data', async () => {
  const { path, store } = await servedBlobs()
  const json = await backpack(['info', path, 'one.txt', '--json'])
  const { etag } = (await store.head('one.txt')) ?? {}
  expect(JSON.parse(json.stdout)).toMatchObject({
    name: 'one.txt',
    contentType: 'text/plain',
    checksum: '83dcefb7',
    etag,
    verified: true,
  })
  const text = await backpack(['info', path, 'one.txt'])
  expect(text.stdout).toMatch(/^content type {2}text\/plain$/m)
  expect(text.stdout).toMatch(/^checksum {6}83dcefb7 \(CRC-32, verified\)$/m)
})

test('info exits 1 for a blob that is missing, deleted or damaged', async () => {
  const { path, store, volume } = await servedBlobs()
  const { location } = (await store.head('one.txt')) ?? { location: undefined }
  expect(await backpack(['info', path, 'never'])).toMatchObject({
    code: 1,
    stderr: 'There is no blob named never.\n',
  })
  const gone = await backpack(['info', path, 'gone'])
  expect(gone.code).toBe(1)
  expect(gone.stderr).toMatch(/^gone was deleted at \d{4}-/)
  await untilInLog(path, location?.volumeId, 'one.txt')
  const file = fs.openSync(volume, 'r+')
  const dataBytes = (location?.offsetBytes ?? 0) + needleHeaderBytes + 'one.txt'.length + 'text/plain'.length
  fs.writeSync(file, 'X', dataBytes)
  fs.closeSync(file)
  const damaged = await backpack(['info', path, 'one.txt'])
  expect(damaged).toMatchObject({ code: 1, stdout: '' })
  expect(damaged.stderr).toContain('BLOB_DAMAGED')
})

test('info reads large blobs to their end before it reports them intact', async () => {
  const { path, store } = await servedBlobs()
  await store.put('large', Buffer.alloc(3_000_000, 'abc'))
  const sound = await backpack(['info', path, 'large', '--json'])
  expect(JSON.parse(sound.stdout)).toMatchObject({ sizeBytes: 3_000_000, verified: true })
  const { location } = (await store.head('large')) ?? {}
  await untilInLog(path, location?.volumeId, 'large')
  const file = fs.openSync(join(path, 'volumes', `0000000${location?.volumeId}.volume`), 'r+')
  fs.writeSync(file, 'X', (location?.offsetBytes ?? 0) + 2_999_000)
  fs.closeSync(file)
  const damaged = await backpack(['info', path, 'large'])
  expect(damaged).toMatchObject({ code: 1, stdout: '' })
  expect(damaged.stderr).toContain('BLOB_DAMAGED')
})

test('volumes shows sizes and states, for people and machines', async () => {
  const { path, store } = await servedBlobs()
  await store.addVolume()
  const [first, second] = JSON.parse((await backpack(['volumes', path, '--json'])).stdout) as object[]
  expect(first).toMatchObject({ id: 1, sealed: false, writable: true, damagedRegions: 0, tombstones: 1 })
  const { sizeBytes, liveBytes, garbageBytes } = first as Record<string, number>
  expect(garbageBytes).toBeGreaterThan(0)
  expect((liveBytes ?? 0) + (garbageBytes ?? 0)).toBe((sizeBytes ?? 0) - 64)
  expect(second).toMatchObject({ id: 2, sizeBytes: 64 })
  const { stdout } = await backpack(['volumes', path])
  expect(stdout).toMatch(/^volume +size +index +state.* live +garbage +tombstones +format\n/)
  expect(stdout).toMatch(/^ +2 +64 B +40 B +writable/m)
  expect(stdout).toMatch(/2 volumes, \d+ B with their index logs\n$/)
})

test('volumes reports known damage', async () => {
  const { path, store } = await servedBlobs()
  const { location } = (await store.head('two')) ?? {}
  await untilInLog(path, location?.volumeId, 'two')
  flipBit(volumePath(path), (location?.offsetBytes ?? 0) + 12, 1)
  await expect(store.get('two')).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
  await until(() => fs.existsSync(join(path, 'damaged.json')), 'the damage is remembered')
  expect((await backpack(['volumes', path])).stdout).toMatch(/^1 blob known to be damaged: two$/m)
})

test('dump-index prints what a volume holds, whether its index log exists or not', async () => {
  const { volume, store } = await servedBlobs()
  const { offsetBytes, lengthBytes } = (await store.head('two'))?.location ?? {}
  const all = await backpack(['dump-index', volume])
  expect(all.stdout.split('\n')).toEqual([
    'one.txt 64 64',
    expect.stringMatching(/^two \d+ 48$/),
    expect.stringMatching(/^gone \d+ 48$/),
    expect.stringMatching(/^gone \d+ 48 deleted$/),
    `two ${offsetBytes} ${lengthBytes}`,
    '',
  ])
  const json = jsonLines((await backpack(['dump-index', volume, '--json'])).stdout)
  expect(json.map(({ tombstone }) => tombstone)).toEqual([false, false, false, true, false])
  expect(json[0]).toMatchObject({ name: 'one.txt', checksum: '83dcefb7', sizeBytes: 1, damage: false })
  const index = volume.replace('.volume', '.index')
  await store.close()
  expect((await backpack(['dump-index', index])).stdout).toBe(all.stdout)
  fs.rmSync(index)
  expect((await backpack(['dump-index', volume])).stdout).toBe(all.stdout)
  expect((await runHosted('backpack-dump-log', [volume])).stdout).toBe(all.stdout)
  expect(fs.existsSync(index)).toBe(false)
})

test('dump-index shows the expiry of a photo, and the kind of a needle that only a newer release can serve', async () => {
  const path = temporaryDirectory()
  const volume = volumePath(path)
  const store = await openStore({ path })
  await store.put('fair.jpg', Buffer.from('1'), { expiresAtMs: Date.UTC(2100, 0, 1) })
  await store.close()
  appendNeedle(volume, Buffer.from('2'), { name: Buffer.from('parts.jpg'), kind: needleKinds.parts })
  const { stdout } = await backpack(['dump-index', volume])
  expect(stdout).toBe('fair.jpg 64 56 ends 2100-01-01T00:00:00.000Z\nparts.jpg 120 64 kind 2\n')
  const [fair, parts] = jsonLines((await backpack(['dump-index', volume, '--json'])).stdout)
  const details = detailsChecksum(Buffer.alloc(0), Date.UTC(2100, 0, 1) / 1000)
  expect(fair).toMatchObject({ expiresAt: '2100-01-01T00:00:00.000Z', details: details.toString(16) })
  expect(fair).not.toHaveProperty('kind')
  expect(parts).toMatchObject({ name: 'parts.jpg', kind: 2 })
  expect(parts).not.toHaveProperty('expiresAt')
  const checked = await backpack(['check', path])
  expect(checked).toMatchObject({ code: 0 })
  expect(checked.stdout).toContain(
    'volume 1: 1 needle written by a newer version, which this version cannot serve\n',
  )
})

test('dump-index refuses files that are neither index log nor volume', async () => {
  const folder = temporaryDirectory()
  const garbage = join(folder, '00000001.index')
  fs.writeFileSync(garbage, 'no index log at all')
  for (const [file, says] of [
    [join(folder, 'photo.jpg'), 'neither an index log nor a volume'],
    [garbage, 'is not a valid index log'],
    [join(folder, '00000002.volume'), 'there is no such file or directory'],
  ] as const) {
    const { code, stderr } = await backpack(['dump-index', file])
    expect(code).toBe(1)
    expect(stderr).toContain(says)
  }
})

test('list refuses a cursor that it has not printed', async () => {
  const path = temporaryDirectory()
  await (await openStore({ path })).close()
  expect(await backpack(['list', path, '--after', 'first'])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('after: must be the cursor') as string,
  })
})

test('read-only commands refuse a directory that is not a store, and create none', async () => {
  const folder = join(temporaryDirectory(), 'nothing')
  for (const args of [
    ['info', folder, 'x'],
    ['volumes', folder],
    ['rebuild', folder],
  ]) {
    const { code, stderr } = await backpack(args)
    expect(code).toBe(1)
    expect(stderr).toContain('is not a store')
  }
  expect((await backpack(['list', folder])).stderr).toContain('nor the directory of a single store')
  expect(fs.existsSync(folder)).toBe(false)
})
