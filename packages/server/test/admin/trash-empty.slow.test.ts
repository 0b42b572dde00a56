import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { runHosted } from '@backpack/test-cluster/command-host'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { started } from '../start/started.js'

const bodyOf = (text: string) => Buffer.alloc(100_000, `${text} `)

/** Which of the texts are in a volume. */
function onDisk(directory: string, ...texts: string[]): string[] {
  const volumes = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.volume'))
    .map((path) => readFileSync(join(directory, path)))
  return texts.filter((text) => volumes.some((bytes) => bytes.includes(`${text} ${text} `)))
}

test("it frees one bucket's trash with the parts of its objects, and later that of a removed bucket", async () => {
  const directory = join(temporaryDirectory(), 'data')
  const backpack = (...args: string[]) => runHosted('backpack', [...args, '--file', directory])
  const { request, status, get, close } = await started({ directory, store: { keepDeletedMs: 86_400_000 } })
  await status('PUT', '/other')
  for (const path of ['/photos/stays', '/photos/deleted', '/other/spared'])
    await status('PUT', path, bodyOf(path))
  const begun = await (await request('POST', '/photos/film?uploads')).text()
  const upload = `/photos/film?uploadId=${/<UploadId>(\w+)/.exec(begun)?.[1]}`
  const etag = (await request('PUT', `${upload}&partNumber=1`, bodyOf('part'))).headers.get('etag')
  const parts = `<Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part>`
  expect(await status('POST', upload, `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`)).toBe(
    200,
  )
  for (const path of ['/photos/deleted', '/photos/film', '/other/spared', '/other'])
    expect(await status('DELETE', path)).toBe(204)
  const texts = ['/photos/deleted', 'part', '/other/spared']

  const plan = await backpack('trash', 'empty', 'photos')
  expect([plan.code, plan.stdout]).toEqual([0, expect.stringMatching(/would free 19\d(\.\d)? KB/)])
  expect((await backpack('trash', 'empty', 'photos', '--min-garbage', '100')).stdout).toMatch(
    /would free 0 B\nAnother 19\d(\.\d)? KB would stay/,
  )
  expect((await backpack('trash', 'empty', 'photos/film', '--yes')).code).toBe(2)
  expect(onDisk(directory, ...texts)).toEqual(texts)

  const emptied = await backpack('trash', 'empty', 'photos', '--yes', '--json')
  expect(emptied.code, emptied.stderr).toBe(0)
  expect((JSON.parse(emptied.stdout) as { freedBytes: number }).freedBytes).toBeGreaterThan(200_000)
  expect(onDisk(directory, ...texts)).toEqual(['/other/spared'])
  expect(await get('/photos/stays')).toBe(bodyOf('/photos/stays').toString())

  await close()
  expect((await backpack('trash', 'empty', 'other', '--yes')).stdout).toMatch(/freed 9\d(\.\d)? KB/)
  expect(onDisk(directory, ...texts)).toEqual([])
  expect((await backpack('audit', '--json')).stdout.match(/trash-emptied/g)?.length).toBeGreaterThanOrEqual(2)
})

test('--min-garbage leaves a photo on the disk but unrestorable', async () => {
  const directory = join(temporaryDirectory(), 'data')
  const backpack = (...args: string[]) => runHosted('backpack', [...args, '--file', directory])
  const empty = (...args: string[]) => backpack('trash', 'empty', 'photos', ...args)
  const { status, close } = await started({ directory, store: { keepDeletedMs: 86_400_000 } })
  for (let at = 0; at < 12; at++) await status('PUT', `/photos/${at}`, bodyOf('stays'))
  await status('PUT', '/photos/cat', bodyOf('emptied'))
  const before = new Date().toISOString()
  expect((await empty('--min-garbage', '101')).code).toBe(2)
  await status('DELETE', '/photos/cat')
  expect((await empty()).stdout).toMatch(/rewrite 1.\d MB in 1 volume.* 1 s, .*\n.*backup would copy 1.\d MB/)

  const emptied = await empty('--yes', '--min-garbage', '10')
  expect([emptied.code, emptied.stdout]).toEqual([
    0,
    expect.stringMatching(/freed 0 .*\nAnother 9\d.* KB stays/),
  ])
  await status('PUT', '/photos/cat', bodyOf('later'))
  expect((await backpack('trash', 'list', 'photos')).stdout).toMatch(/^0 versions/)
  const rewound = await backpack('rewind', 'photos/cat', '--to', before, '--include-uncertain', '--yes')
  expect(rewound.code, rewound.stderr).not.toBe(2)
  await close()
  expect(onDisk(directory, 'emptied')).toEqual(['emptied'])

  const [, namespace = ''] =
    /trash of (\S+) was last emptied/.exec((await backpack('retention')).stdout) ?? []
  // This also shows that the rewind has not restored the photo.
  expect([(await backpack('trash', 'empty', namespace, '--yes')).code, onDisk(directory, 'emptied')]).toEqual(
    [0, []],
  )
})
