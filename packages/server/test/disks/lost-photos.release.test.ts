import { FileTree, readCopyRecord } from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import { readProcedures, runAsTyped } from '@backpack/test-cluster/page-commands'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import aws4 from 'aws4'
import { readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readBacklog } from '../../src/backup/read-backlog.js'
import { damage, filesBelow, Machine, unmount } from '../backup/machine.js'
import { s3Client } from '../start/s3-client.js'
import { key, started } from '../start/started.js'

const volumesBelow = (directory: string) => filesBelow(directory).filter((path) => path.endsWith('.volume'))

function site() {
  const machine = new Machine()
  const { directory } = machine
  const keys = { accessKey: key.accessKeyId, secretKey: key.secretAccessKey }
  return {
    machine,
    start: (disks?: readonly string[]) => started({ directory, disks, ...keys, store: { reserveBytes: 0 } }),
    run: async (code: number, ...words: string[]) => {
      const { stdout, stderr, ...result } = await runHosted('backpack', [...words, '--file', directory])
      expect(result.code, stdout + stderr).toBe(code)
      return stdout + stderr
    },
    check: async () => (await runHosted('backpack', ['status', '--check', '--file', directory])).stdout,
  }
}

/** The checksum of a header covers the name. */
function damageLastHeader(disk: string, name: string): void {
  const path = volumesBelow(disk).findLast((each) => readFileSync(each).includes(name))!
  const bytes = readFileSync(path)
  bytes[bytes.lastIndexOf(name)]! ^= 1
  writeFileSync(path, bytes)
}

test('an outdated disk records what its sibling has lost before it becomes current', async () => {
  const { machine, start, run, check } = site()
  const [a, b] = machine.disks
  const names = ['bad-header', 'bad-data', 'bad-delete', 'sound']
  const read = () => Promise.all(names.map((name) => server.get(`/photos/${name}`)))
  let server = await start(machine.disks)
  await untilSettled(machine.directory)
  for (const name of names) await server.status('PUT', `/photos/${name}`, 'old')
  await server.close()
  let mount = unmount(b)
  server = await start()
  await server.status('DELETE', '/photos/bad-delete')
  await server.status('PUT', '/photos/bad-data', 'the new bytes')
  for (const name of ['bad-header', 'sound']) await server.status('PUT', `/photos/${name}`, 'new')
  await server.close()
  damage(a, 'the new bytes')
  for (const name of ['bad-header', 'bad-delete']) damageLastHeader(a, name)

  mount()
  server = await start()
  expect(await read()).not.toContain('old')
  expect(await run(1, 'repair', '--watch')).toMatch(/NOT COMPLETE[^]*2 damaged photos[^]*backpack lost/)
  const states = async () => {
    await using tree = await FileTree.open({ path: join(machine.directory, 'cluster.json') })
    return Object.values((await readCopyRecord(tree)).stores).map(({ state }) => state)
  }
  await expect.poll(states).toEqual(['current', 'current'])
  expect(await read()).toEqual([503, 503, 404, 'new'])
  // While copies are queued, `disk replace` names the copies instead of the damage.
  await expect.poll(async () => (await readBacklog(machine.directory, undefined)).tasks.size).toBe(0)
  await server.close()

  mount = unmount(a)
  server = await start()
  expect(await read()).toEqual([503, 503, 404, 'new'])
  expect(await run(1, 'lost', '--delete', '--yes')).toContain('nothing was changed')
  expect(await run(1, 'disk', 'replace', a, a)).toContain('last intact copy of 2 damaged photos')
  await server.close()
  expect(await run(1, 'disk', 'replace', a, a)).toContain('last intact copy of 2 damaged photos')

  mount()
  server = await start()
  await expect.poll(check, { interval: 500 }).toContain('2 photos: "photos/bad-data", "photos/bad-header"')
  expect(await run(0, 'lost', '--earlier', '--yes')).toContain('2 reverted')
  expect(await read()).toEqual(['old', 'old', 404, 'new'])
  await expect.poll(check, { interval: 1_000 }).toBe('')
})

test('the owner restores, reverts or deletes what a shortened volume has lost', async () => {
  const { machine, start, run } = site()
  let server = await start()
  await run(0, 'bucket', 'object-acls', 'photos')
  const publish = async (name: string, body: string) => {
    const request = {
      method: 'PUT',
      path: `/photos/${name}`,
      host: new URL(server.url).host,
      service: 's3',
      body,
    }
    const signed = aws4.sign({ ...request, headers: { 'x-amz-acl': 'public-read' } }, key)
    // fetch() adds the length itself. It refuses a second one if an earlier file has loaded the package undici.
    const { 'Content-Length': _length, ...headers } = signed.headers ?? {}
    const response = await fetch(server.url + request.path, {
      method: 'PUT',
      body,
      headers: headers as Record<string, string>,
    })
    expect(response.status, await response.text()).toBe(200)
  }
  for (const name of ['saved', 'unsaved']) await publish(name, 'old')
  await server.close()
  const [volume = ''] = volumesBelow(machine.directory)
  const { size } = statSync(volume)
  server = await start()
  await publish('saved', 'new')
  const begun = await (await server.request('POST', '/photos/film?uploads')).text()
  const upload = `/photos/film?uploadId=${/<UploadId>([^<]*)/.exec(begun)![1]}`
  const etag = (await server.request('PUT', `${upload}&partNumber=1`, 'film')).headers.get('etag')
  const parts = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`
  expect(await server.status('POST', upload, parts)).toBe(200)
  await machine.backUp()
  for (const name of ['imported', 'unsaved', 'young']) await publish(name, 'new')
  await server.close()
  truncateSync(volume, size)
  expect(await run(1, 'doctor')).toContain('lost or damaged photos')

  server = await start()
  const folder = temporaryDirectory()
  writeFileSync(join(folder, 'imported'), 'again')
  await run(0, 'import', folder, 'photos')
  expect(await server.get('/photos/imported')).toBe('again')
  await server.status('DELETE', '/photos/imported')
  const names = ['film', 'saved', 'unsaved', 'young']
  const stranger = s3Client(server.url)
  const read = (client: typeof stranger, query = '') =>
    Promise.all(names.map((name) => client.get(`/photos/${name}${query}`)))
  for (const query of ['', '?w=4']) {
    expect(await read(server, query)).toEqual([503, 503, 503, 503])
    expect(await read(stranger, query)).toEqual([403, 403, 403, 403])
  }
  expect(await server.keys('photos')).toEqual(names)
  expect(await run(1, 'doctor')).toContain('"photos/unsaved"')
  expect(JSON.parse(await run(3, 'lost', '--json'))).toMatchObject({
    photos: names.map((name) => ({ name, outcome: 'lost' })),
  })
  const [list = ''] = readProcedures().get('Lost photos') ?? []
  const here = new Map([[`${folder}/var/lib/backpack`, machine.directory]])
  await expect(runAsTyped(list, { root: folder, here })).rejects.toThrow('Found 4 lost photos')
  expect(await run(1, 'lost', 'fotos')).toContain('There is no bucket')

  await run(3, 'rewind', 'photos', '--to', 'now', '--from-backup', machine.target, '--yes')
  expect(await read(server)).toEqual(['film', 'new', 503, 503])
  expect(await run(3, 'lost', 'photos', '--earlier', '--yes')).toMatch(
    /1 reverted, 1 unavailable.*Left private in photos.* unsaved\nTo publish these: backpack acl/s,
  )
  await run(0, 'lost', 'photos/young', '--delete', '--yes')
  expect(await read(server)).toEqual(['film', 'new', 'old', 404])
  expect(await read(stranger)).toEqual([403, 'new', 403, 403])
  expect(await run(0, 'audit')).toContain('losses-resolved')
  await server.close()
  await run(0, 'lost')
})
