// `backpack rewind --from-backup`.
import { Progress } from '@backpack/command-line'
import { until } from '@backpack/test-cluster/until'
import { runHosted } from '@backpack/test-cluster/command-host'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { backUp } from '../../src/backup/back-up.js'
import { readManifest, volumesOf } from '../../src/backup/manifest.js'
import { directoryFiles } from '../../src/backup/volumes/directory-files.js'
import { withTarget } from '../../src/backup/open-target.js'
import { damage, filesBelow, hashesBelow, Machine, serve } from './machine.js'

async function now(): Promise<string> {
  const timeMs = Date.now()
  await until(() => Date.now() > timeMs, 'the clock has advanced')
  return new Date(timeMs).toISOString()
}

async function running(machine = new Machine()) {
  const server = await serve({ directory: machine.directory })
  const run = (folder: string, to: string, ...args: string[]) =>
    runHosted('backpack', [
      'rewind',
      folder,
      '--to',
      to,
      '--from-backup',
      machine.target,
      '--file',
      machine.directory,
      ...args,
    ])
  async function rewind(folder: string, to: string, ...args: string[]) {
    const { code, stdout, stderr } = await run(folder, to, '--json', ...args)
    expect(stdout, stderr).not.toBe('')
    return { code, stderr, ...(JSON.parse(stdout) as object) }
  }
  const put = async (objects: Record<string, string>) => {
    for (const [key, body] of Object.entries(objects)) await server.send('PUT', key, body)
  }
  return { ...server, machine, run, rewind, put }
}

test('a rewind returns to its time, also between two generations, and follows the rules of the trash', async () => {
  const { machine, put, send, objects, rewind, run } = await running()
  await put({
    same: '1',
    deleted: '1',
    overwritten: '1',
    'early-change': '1',
    'early-delete': '1',
    '😀': '1',
    '\uffee': '1',
  })
  const { createdAt } = await machine.backUp()
  await put({ 'early-change': '2', between: '2' })
  await send('DELETE', 'early-delete')
  const [time, expected] = [await now(), await objects()]
  for (const key of ['deleted', '😀']) await send('DELETE', key)
  await put({ overwritten: '3', newer: '3' })
  await machine.backUp()
  await send('DELETE', 'between')
  const before = [await objects(), hashesBelow(machine.target)]

  const counts = { restored: 3, reverted: 1, unchanged: 3, newer: 1 }
  expect(await rewind('photos', time)).toMatchObject({ code: 0, dryRun: true, ...counts })
  for (const [to, args, message] of [
    [time, ['--delete-newer'], 'exact time of a complete generation'],
    ['1h', [], 'has no state until'],
  ] as const)
    expect(await run('photos', to, '--yes', ...args)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(message) as unknown,
    })
  expect([await objects(), hashesBelow(machine.target)]).toEqual(before)

  expect(await rewind('photos', time, '--yes')).toMatchObject({ code: 0, ...counts })
  expect(await objects()).toEqual({ ...expected, newer: '3' })
  expect(await rewind('photos', time, '--yes')).toMatchObject({ restored: 0, reverted: 0, unchanged: 7 })
  expect(await rewind('photos', createdAt, '--yes', '--delete-newer')).toMatchObject({ deleted: 2 })
  expect(new Set(Object.values(await objects()))).toEqual(new Set(['1']))
})

test('one folder needs only its own segments, and a damaged photo is left alone', async () => {
  const { machine, put, send, objects, rewind } = await running()
  await put({ 'other/film': 'other film'.padEnd(9e6, '.') })
  await machine.backUp()
  const folder = Object.fromEntries(Array.from({ length: 600 }, (_, at) => [`2026/${at}`, `photo ${at}.`]))
  await Promise.all([put(folder), put({ 'z/a': 'z', '2026/large': 'large photo'.padEnd(3e6, '.') })])
  const { createdAt } = await machine.backUp()
  await Promise.all(
    [...Object.keys(folder), 'z/a', '2026/large', 'other/film'].map((key) => send('DELETE', key)),
  )
  rmSync(filesBelow(machine.target).find((path) => readFileSync(path).includes('other film'))!)
  expect(await rewind('photos/2026/599', createdAt, '--yes')).toMatchObject({
    code: 0,
    restored: 1,
    stderr: '',
  })
  for (const text of ['photo 7.', 'large photo']) damage(machine.target, text)
  expect(await rewind('photos/2026/', createdAt, '--yes')).toMatchObject({
    code: 3,
    restored: 598,
    unavailable: 2,
  })
  expect(await objects()).toEqual({ ...folder, '2026/7': undefined })
})

test('multipart objects and tags come back into another server, even if the catalogue is damaged', async () => {
  const { machine, send, url } = await running()
  const uploadId = /<UploadId>([^<]*)/.exec((await send('POST', 'film?uploads')).text)![1]!
  const { etag } = await send('PUT', `film?partNumber=1&uploadId=${uploadId}`, 'film'.repeat(400_000))
  const part = `<Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part>`
  await send(
    'POST',
    `film?uploadId=${uploadId}`,
    `<CompleteMultipartUpload>${part}</CompleteMultipartUpload>`,
  )
  await fetch(`${url}/photos/cat`, { method: 'PUT', body: 'cat', headers: { 'x-amz-tagging': 'kind=pet' } })
  const { createdAt } = await machine.backUp()
  // The volume for small needles has the names of both objects.
  const volumes = volumesOf((await readManifest(directoryFiles(machine.target)))?.contents)
  const { sha256, deletionsBytes = 0 } = volumes.find(
    ({ list }) => list !== undefined && list.sizeBytes < 1e6,
  )!.list!.indexes[0]!
  const index = join(machine.target, 'segments', sha256.slice(0, 2), sha256)
  const bytes = readFileSync(index)
  writeFileSync(index, bytes.fill(0, bytes.length - deletionsBytes - 20))

  const other = await running(Object.assign(new Machine(), { target: machine.target }))
  expect(await other.run('nothing', createdAt)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('bucket add nothing') as unknown,
  })
  expect(await other.run('photos', createdAt, '--yes')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/is not this one[^]*2 restored/) as unknown,
    stderr: expect.stringContaining('lacks a part of its catalogue') as unknown,
  })
  for (const key of ['film', 'cat', 'cat?tagging'])
    expect(await other.send('GET', key)).toEqual(await send('GET', key))
  await machine.backUp({ args: ['--verify'] })
  expect((await other.run('photos', await now())).stderr).not.toContain('catalogue')
})

test('the small index files of many runs are merged', async () => {
  const { machine, put, send, rewind } = await running()
  const options = {
    verify: false,
    verifyBudget: 0,
    large: false,
    force: false,
    requireExisting: false,
    waitMs: 0,
    bytesPerSecond: undefined,
  }
  const quiet = {
    progress: new Progress({ label: '', enabled: false }),
    onWait() {},
    onNote() {},
    onResume() {},
    async onCommit() {},
  }
  await withTarget(machine.target, { signal: new AbortController().signal }, async (target) => {
    for (let run = 0; run < 18; run++)
      await put({ [run]: 'photo' }).then(() =>
        backUp(target, { directory: machine.directory, ...options, ...quiet }),
      )
  })
  // The catalogue of the only volume, and the two copies of its list.
  expect(filesBelow(machine.target).filter((path) => readFileSync(path)[0] === 0x1f)).toHaveLength(3)
  const time = await now()
  for (const key of ['0', '17']) await send('DELETE', key)
  expect(await rewind('photos', time)).toMatchObject({ restored: 2, unchanged: 16 })
})
