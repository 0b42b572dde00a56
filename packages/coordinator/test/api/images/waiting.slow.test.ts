// Requests for new variants wait for an image process, and share a decode meanwhile.
import { send } from '@backpack/test-cluster/http-request'
import sharp from 'sharp'
import { expect, onTestFinished, test } from 'vitest'
import { picture } from '../../../../images/test/fixtures/altered-pictures.js'
import { heicGrid } from '../../../../images/test/fixtures/heic-files.js'
import { acceptOnly, jpegOf, shown, slowDrawing, smallImages } from './small-images.js'

const heic = heicGrid({ width: 1_200, height: 900, tiles: [picture('display-p3.heic')] })

async function server(...settings: Parameters<typeof smallImages>) {
  const images = await smallImages(...settings)
  const metric = async (name: string) =>
    Number(
      new RegExp(`^backpack_images_${name} (\\d+)`, 'm').exec(
        String((await images.get('/-/metrics')).body),
      )?.[1],
    )
  const visit = (client: number, target: string) =>
    shown(images.get(`/photos/${target}`, { 'X-Forwarded-For': `192.0.2.${client}` }))
  return { ...images, metric, visit }
}

test('the widths of a HEIC share one decode, although another process is free, and a new version gets its own', async () => {
  const { photos, visit, metric } = await server({ limits: { workers: 2 } })
  await photos.put('a', heic)
  const together = await Promise.all([
    visit(1, 'a?w=40'),
    visit(2, 'a?w=80'),
    visit(3, 'a?w=8&rect=5000,0,9,9'),
  ])
  expect([...together, await visit(1, 'a?w=120')]).toEqual([
    'jpeg 40x30',
    'jpeg 80x60',
    '400 SIZE_INVALID',
    'jpeg 120x90',
  ])
  expect(await metric('reused_total')).toBe(2)
  await photos.put('a', heic)
  expect(await visit(1, 'a?w=40')).toBe('jpeg 40x30')
  expect(await metric('reused_total')).toBe(2)
})

test('the check, the measuring and the presets of an upload share one decode', async () => {
  const { photos, metric, get, ...cluster } = await server({
    presets: ['w=40', 'w=400'],
    limits: { workers: 2 },
  })
  await acceptOnly(cluster, 'image/jpeg')
  await photos.put('a', await jpegOf(1_200, 900, 'red'))
  await expect.poll(() => metric('made_total')).toBe(2)
  expect(await metric('reused_total')).toBe(2)
  const { dominant } = await sharp((await get('/photos/a?w=400')).body).stats()
  expect(dominant).toEqual({ r: 248, g: 8, b: 8 })
})

test('waiting requests leave half of the connections, and a stop releases them at once', async () => {
  const { photos, visit, metric, images } = await server(
    {},
    { limits: { connectionsMax: 20, drainMs: 2_000 } },
  )
  await photos.put('slow', slowDrawing)
  await photos.put('a', await jpegOf(400, 200))
  expect(await visit(1, 'a?w=2')).toBe('jpeg 2x1')
  const leaving = new AbortController()
  const options = { signal: leaving.signal, headers: { 'X-Forwarded-For': '192.0.2.1' } }
  onTestFinished(() => leaving.abort())
  for (const width of [2_000, 1_999])
    fetch(`${images.url}photos/slow?w=${width}`, options).catch(() => undefined)
  await expect.poll(() => metric('waiting')).toBe(1)

  // Two of the eight places are taken. Requests count even if they are for the same variant.
  const outcomes: string[] = []
  const flood = Array.from({ length: 9 }, async () => outcomes.push(await visit(1, 'slow?w=1998')))
  await expect.poll(() => outcomes.length).toBe(3)
  expect(await visit(1, 'a?w=2')).toBe('jpeg 2x1')
  const other = send(images.port, 'GET', '/photos/a?w=4', { headers: { 'X-Forwarded-For': '192.0.2.2' } })
  await expect.poll(() => metric('waiting')).toBe(3)

  void images.drain()
  await Promise.all(flood)
  expect(new Set(outcomes)).toEqual(new Set(['503 COORDINATOR_BUSY']))
  expect(String((await other).body)).toContain('The server is stopping')
})
