// `backpack generate`, from its plan to its end.
import type { GenerationPlan, GenerationReport } from '@backpack/coordinator/core'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { slowDrawing } from '../../../coordinator/test/api/images/small-images.js'
import type { BackpackOptions } from '../../src/index.js'
import { key, started } from '../start/started.js'
import { s3Client } from '../start/s3-client.js'

const limits = { workers: 2, workMs: 600_000, waitMs: 600_000, shortWaitMs: 600_000 }
const takesWebp = { headers: { Accept: 'image/webp' } }

function noise(width: number, height: number): Promise<Buffer> {
  const raw = { width: 100, height: 100, channels: 3 } as const
  return sharp(randomBytes(30_000), { raw }).resize(width, height).jpeg().toBuffer()
}

async function site(options: BackpackOptions, directory = join(temporaryDirectory(), 'data')) {
  const server = await started({ directory, ...options, images: { limits, ...options.images } })
  const backpack = (...args: string[]) => runHosted('backpack', [...args, '--file', directory])
  const json = async <Result = GenerationReport>(...args: string[]) =>
    JSON.parse((await backpack('generate', ...args, '--json')).stdout) as Result
  const metric = async (name: string) =>
    [...String(await server.get('/-/metrics')).matchAll(new RegExp(`^\\w+_${name}\\S* (\\d+)`, 'gm'))].reduce(
      (sum, [, value]) => sum + Number(value),
      0,
    )
  return { ...server, directory, backpack, json, metric }
}

async function sizeOf(responding: Promise<Response>): Promise<string | null> {
  const response = await responding
  await response.arrayBuffer()
  return response.headers.get('x-backpack-size')
}

test('it generates what an import has left out with one decode for each photo, names the rest, and skips what exists', async () => {
  const images = { presets: ['w=300', 'thumb'], sizes: { thumb: 'w=50&h=50&fit=crop' } }
  const { backpack, json, request, status, metric } = await site({ images })
  const [source, photo] = [temporaryDirectory(), await noise(1_200, 1_000)]
  const files = {
    'a.jpg': photo,
    'b.jpg': photo,
    'cut.jpg': photo.subarray(0, 900),
    'notes.txt': 'text',
    'x.pdf': '%PDF',
  }
  for (const [name, body] of Object.entries(files)) writeFileSync(join(source, name), body)
  for (const prefix of ['2026/', '2027/']) await backpack('import', source, 'photos', '--prefix', prefix)

  const plan = await json<GenerationPlan>('photos/2026/')
  expect(plan).toMatchObject({
    variants: images.presets,
    objects: 5,
    sampled: 5,
    missingVariants: 4,
    fits: true,
  })
  expect(plan.warnings).toEqual([expect.stringContaining('2026/cut.jpg')])
  expect([await metric('sizes_stored'), await json()]).toEqual([0, null])

  const reused = await metric('reused_total')
  const { code, stdout } = await backpack('generate', 'photos/2026/', '--yes')
  expect([code, stdout]).toEqual([
    3,
    expect.stringMatching(/4 variants .* of 2 photos; not images: 2; failed: 1\n/),
  ])
  expect(stdout).toMatch(/Not images:\n {2}2026\/\S+\n {2}2026\/\S+\nFailed:\n {2}2026\/cut.jpg: .*truncated/)
  // The command has made the plan again.
  expect((await metric('reused_total')) - reused).toBeGreaterThanOrEqual(4)
  const { variantBytes } = (await json()).counts
  expect(plan.neededBytes).toBeGreaterThan(variantBytes)
  expect(plan.neededBytes).toBeLessThan(variantBytes + 4 * 4_096)
  for (const query of ['w=300', 'size=thumb'])
    expect(await sizeOf(request('GET', `/photos/2026/a.jpg?${query}`, undefined, takesWebp))).toBe('kept')
  expect(await sizeOf(request('GET', '/photos/2027/a.jpg?w=300', undefined, takesWebp))).toBe('made')
  expect((await backpack('status')).stdout).toContain('Generated w=300, thumb for photos/2026/, ended at')

  await status('DELETE', '/photos/2026/cut.jpg')
  await status('DELETE', '/photos/2027/cut.jpg')
  expect((await backpack('generate', 'photos', '--yes')).code).toBe(0)
  expect((await json()).counts).toMatchObject({
    present: 2,
    generated: 2,
    variants: 3,
    notImages: 4,
    failed: 0,
  })

  const refusals = { large: 1, 'w=1&mark=none': 1, 'w=0x': 2, 400: 2, '--cancel': 2, '--detach': 2 }
  for (const [word, exitCode] of Object.entries(refusals))
    expect((await backpack('generate', 'photos', word)).code, word).toBe(exitCode)
  expect((await backpack('generate', 'other', '--yes')).stderr).toContain('There is no bucket other')
})

test("it generates the variants that strangers get, with the bucket's watermark, also of large and multipart photos", async () => {
  const file = join(temporaryDirectory(), 'logo.svg')
  writeFileSync(
    file,
    '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"><path d="M0 0h9v9H0"/></svg>',
  )
  const keys = { accessKey: key.accessKeyId, secretKey: key.secretAccessKey }
  const { backpack, json, request, status, url } = await site({
    ...keys,
    images: { marks: { logo: { file } } },
  })
  const photo = await noise(200, 200)
  await status('PUT', '/photos/small', photo)
  await status('PUT', '/photos/large', Buffer.concat([photo, Buffer.alloc(9 * 1024 ** 2)]))
  const begun = await (await request('POST', '/photos/parts?uploads')).text()
  const upload = `/photos/parts?uploadId=${/<UploadId>(\w+)/.exec(begun)?.[1]}`
  const etag = (await request('PUT', `${upload}&partNumber=1`, photo)).headers.get('etag')
  await status(
    'POST',
    upload,
    `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`,
  )
  expect((await backpack('bucket', 'variants', 'photos', '--widths', '40', '--mark', 'logo')).code).toBe(0)

  expect((await backpack('generate', 'photos')).stderr).toContain('no presets')
  expect((await json<GenerationPlan>('photos', 'w=40', 'w=41')).warnings).toEqual([
    expect.stringMatching(/^w=41 is not an allowed variant/),
  ])
  expect((await json('photos', 'w=40', '--yes')).counts).toMatchObject({ generated: 3, failed: 0 })
  for (const name of ['small', 'large', 'parts']) {
    expect(await sizeOf(s3Client(url).request('GET', `/photos/${name}?w=40`, undefined, takesWebp))).toBe(
      'kept',
    )
    // The holder of a key gets it without the mark.
    expect(await sizeOf(request('GET', `/photos/${name}?w=40`, undefined, takesWebp))).toBe('made')
  }
})

test('it stops before the cache evicts anything, and finishes with the size that it advises', async () => {
  const disks = [temporaryDirectory(), temporaryDirectory()]
  const small = await site({ disks, store: { sizesBytesMax: 300_000 } })
  const photo = await noise(200, 200)
  for (let at = 0; at < 40; at++) await small.status('PUT', `/photos/${at}`, photo)
  expect(await sizeOf(small.request('GET', '/photos/0?w=9'))).toBe('made')
  const plan = await small.json<GenerationPlan>('photos', 'w=200')
  const [, mebibytes] =
    /It would stop at about \d+ %.*--sizes-bytes-max (\d+)mb/.exec(plan.warnings.join()) ?? []
  expect([plan.fits, mebibytes]).toEqual([false, expect.any(String)])

  const { code, stdout } = await small.backpack('generate', 'photos', 'w=200', '--yes')
  expect([code, stdout]).toEqual([
    1,
    expect.stringMatching(/Stopped generating[^]*would have evicted.*--sizes-bytes-max/),
  ])
  expect((await small.json()).counts.variantBytes).toBeGreaterThan(200_000)
  expect(await small.metric('sizes_dropped')).toBe(0)
  expect(await sizeOf(small.request('GET', '/photos/0?w=9'))).toBe('kept')
  await small.close()
  expect((await small.backpack('generate', 'photos', 'w=200')).stderr).toContain('Start the server')

  const large = await site(
    { disks, store: { sizesBytesMax: Number(mebibytes) * 1024 ** 2 } },
    small.directory,
  )
  const { state, counts } = await large.json('photos', 'w=200', '--yes')
  expect([state, counts.present > 0, counts.present + counts.generated]).toEqual(['finished', true, 40])
})

test('with workers, it gives way to a visitor, continues after a kill and a restart, and can be cancelled', async () => {
  const config = join(temporaryDirectory(), 'images.json')
  const configure = (workMs: number) =>
    writeFileSync(config, JSON.stringify({ limits: { ...limits, workers: 1, workMs } }))
  configure(600_000)
  const server = await new TestServer({ args: ['--workers=2', `--images-config=${config}`] }).start()
  const photo = await noise(100, 100)
  for (const name of ['a', 'b', 'm', 'x', 'y']) await server.write(name, name === 'm' ? slowDrawing : photo)
  // The plan of the command would wait for the slow photo.
  const start = (variant: string) =>
    fetch(`${server.url}/-/ui/generation?bucket=photos`, {
      method: 'POST',
      body: JSON.stringify({ prefix: '', variants: [variant], objects: 5 }),
    }).then(async (response) => `${response.status} ${await response.text()}`)
  const state = async () =>
    JSON.parse((await server.attempt('generate', '--json')).stdout) as GenerationReport

  expect(await start('w=1999')).toBe('200 null')
  await expect.poll(state).toMatchObject({ state: 'running', done: 2, progress: 0.4 })
  expect(await server.run('status')).toContain('Generating w=1999 for photos: 40 %')
  expect(await start('w=1999')).toBe('200 null')
  expect(await start('w=1998')).toMatch(/^503 .*already being generated/)
  expect(await sizeOf(fetch(`${server.url}/photos/a?w=9`))).toBe('made')

  await server.restart('SIGKILL')
  await server.stop()
  expect(await state()).toMatchObject({ state: 'running', counts: { generated: 2 } })
  configure(1_500)
  await server.start()
  expect((await server.attempt('generate', '--watch')).code).toBe(3)
  // It has not counted the first two again.
  expect(await state()).toMatchObject({ done: 5, counts: { failed: 1 }, failures: [{ name: 'm' }] })

  configure(600_000)
  await server.restart()
  await start('w=1998')
  await expect.poll(state).toMatchObject({ done: 2 })
  expect(await server.run('generate', '--cancel')).toContain('Cancelled generating w=1998 for photos: 40 %')
  const jobs = async () => (await server.status<{ jobs: object[] }>()).jobs
  await expect
    .poll(jobs)
    .toContainEqual(expect.objectContaining({ name: 'variant-generation', running: false }))
  expect([(await state()).state, await server.run('generate', '--cancel')]).toEqual([
    'cancelled',
    'No variants are being generated.\n',
  ])
})

test('an import, a rewind and a restore name the command if the server has presets', async () => {
  const server = await new TestServer({ args: ['--presets=w=40'] }).start()
  const source = temporaryDirectory()
  writeFileSync(join(source, 'cat.jpg'), await noise(100, 100))
  const importCat = () => server.run('import', source, 'photos', '--prefix', '2026/')
  const advice = `run: backpack generate photos/2026/ --file ${server.directory}`
  expect(await importCat()).toContain(advice)
  expect(await importCat()).not.toContain(advice)
  const before = new Date().toISOString()
  await server.write('2026/cat.jpg', undefined)
  expect(await server.run('rewind', 'photos/2026/', '--to', before, '--yes')).toContain(advice)
  const restored = await server.restore()
  expect(server.transcript.join('\n')).toContain(`backpack generate BUCKET --file ${restored.directory}`)
  await restored.start()
  expect(await restored.run('generate', 'photos', '--yes')).toMatch(/1 variant .* of 1 photo/)
})
