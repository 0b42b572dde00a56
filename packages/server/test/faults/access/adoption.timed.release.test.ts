// A large public bucket adopts object ACLs while strangers read it and its application uploads.
import {
  keyOf,
  keysOf,
  type OldServerShape,
  tinyPhoto,
  writeOldServer,
} from '@backpack/test-cluster/old-server'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { TestServer } from '@backpack/test-cluster/test-server'
import { until } from '@backpack/test-cluster/until'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { s3Client } from '../../start/s3-client.js'
import { key, keyVariables, sendTo } from './site.js'

const shape: OldServerShape = {
  photos: Number(process.env['BACKPACK_ADOPTION_PHOTOS'] ?? 1_000_000),
  photoBytes: 0,
  movedRatio: 0.1,
  deletedRatio: 0,
  specialEvery: 2_000,
  volumeNeedles: 100_000,
  blockRecords: 1_000,
}
const readsPerPhase = 3_000
/** Only guards against hangs. */
const waitMsMax = 20 * 60_000

type Phase = 'before' | 'during' | 'after'

test(`a public bucket of ${shape.photos} photos adopts ACLs with no failed request, and rewrites nothing`, async () => {
  const server = new TestServer({
    env: keyVariables,
    args: ['--public-read', '--workers=2', '--reserve-bytes=0'],
  })
  const { directory } = server
  const disk = join(directory, 'store-1')
  await (await server.start()).stop()
  writeOldServer({ directory, disks: [disk] }, shape)
  await server.start()
  const readiness = () => s3Client(server.url).status('GET', '/-/ready')
  await expect.poll(readiness, { interval: 2_000, timeout: waitMsMax }).toBe(200)
  const sizesBefore = volumeSizes(disk)

  const load = new Load(server.url)
  let adoptionMs = 0
  try {
    await load.untilBusy()
    load.phase = 'during'
    const startedAtMs = performance.now()
    await server.run('bucket', 'object-acls', 'photos', '--keep-public')
    adoptionMs = Math.round(performance.now() - startedAtMs)
    load.phase = 'after'
    await load.untilBusy()
  } finally {
    await load.stop()
  }
  console.log({ adoptionMs, ...load.counts, failures: load.failures.length })
  expect(load.failures.slice(0, 20)).toEqual([])
  expect(load.counts.during.reads).toBeGreaterThan(0)
  expect(load.counts.during.uploads).toBeGreaterThan(0)

  // The option --public-read is still there, and must not open the private uploads.
  await server.restart()
  await expect.poll(readiness, { interval: 2_000, timeout: waitMsMax }).toBe(200)
  const old = Array.from({ length: 1_000 }, (_, at) => keyOf(shape, Math.floor((at * shape.photos) / 1_000)))
  for (const [name, status] of [...load.statuses, ...old.map((each) => [each, 200] as const)])
    expect(await s3Client(server.url).status('GET', `/photos/${name}`), name).toBe(status)
  await server.stop()

  let grownBytes = 0
  const uploadBytes = new Map<string, number>()
  for (const [path, sizeBytes] of volumeSizes(disk)) {
    if (sizeBytes === sizesBefore.get(path)) continue
    const lines = (await server.command('dump-index', path, '--json')).stdout.split('\n').filter(Boolean)
    const needles = lines.map(
      (line) => JSON.parse(line) as { name: string; offsetBytes: number; lengthBytes: number },
    )
    // A new volume begins with its superblock.
    grownBytes += sizeBytes - (sizesBefore.get(path) ?? needles[0]?.offsetBytes ?? sizeBytes)
    for (const { name, lengthBytes } of needles)
      if (name.includes('/uploads/')) uploadBytes.set(name, lengthBytes)
  }
  const uploadedBytes = [...uploadBytes.values()].reduce((sum, bytes) => sum + bytes, 0)
  console.log({ grownBytes, uploadedBytes })
  expect(uploadBytes.size).toBe(load.uploadCount)
  expect(grownBytes, 'The volumes grow by one needle for each upload, and by nothing else').toBe(
    uploadedBytes,
  )
})

function volumeSizes(disk: string): Map<string, number> {
  const folder = join(disk, 'volumes')
  const paths = readdirSync(folder).flatMap((name) => (name.endsWith('.volume') ? join(folder, name) : []))
  return new Map(paths.map((path) => [path, statSync(path).size]))
}

/** Clients that never pause, and never repeat a request. */
class Load {
  phase: Phase = 'before'
  uploadCount = 0
  readonly counts = {
    before: { reads: 0, uploads: 0 },
    during: { reads: 0, uploads: 0 },
    after: { reads: 0, uploads: 0 },
  }
  readonly failures: string[] = []
  /** What a stranger must get for each upload. */
  readonly statuses = new Map<string, number>()
  readonly #url: string
  readonly #clients: Promise<void>[]
  #isStopped = false

  constructor(url: string) {
    this.#url = url
    const random = printedRandom('reads')
    const anyKey = () => keyOf(shape, random.between(0, shape.photos - 1))
    const multipartKeys = keysOf(shape, 'multipart')
    this.#clients = [
      ...Array.from({ length: 8 }, () => () => this.#read(anyKey())),
      () => this.#read(anyKey(), { method: 'HEAD' }),
      () => this.#read(anyKey(), { headers: { range: 'bytes=0-9' } }, 206),
      () => this.#read(anyKey(), { headers: { 'if-none-match': '*' } }, 304),
      () => this.#read(random.pick(multipartKeys)),
      () => this.#read(`${anyKey()}?w=4`),
      () => this.#read(`${keyOf(shape, 0)}?w=4`),
      () => this.#upload('public-read'),
      () => this.#upload('private'),
    ].map(async (request) => {
      while (!this.#isStopped)
        await request().catch((error: unknown) => this.failures.push(`${this.phase}: ${String(error)}`))
    })
  }

  /** Resolves when the phase has had enough requests, or one has failed. */
  untilBusy(): Promise<void> {
    const isOver = () => this.counts[this.phase].reads >= readsPerPhase || this.failures.length > 0
    return until(isOver, `the reads ${this.phase} the adoption are done`, waitMsMax)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#clients)
  }

  async #read(name: string, init?: RequestInit, status = 200): Promise<void> {
    const response = await fetch(`${this.#url}/photos/${name}`, init)
    const body = Buffer.from(await response.arrayBuffer())
    this.counts[this.phase].reads++
    if (response.status !== status) throw new Error(`${response.status} for ${name}: ${String(body)}`)
    if (init === undefined && !name.includes('?') && !body.equals(tinyPhoto))
      throw new Error(`${name} has other bytes`)
  }

  async #upload(acl: 'public-read' | 'private'): Promise<void> {
    const [name, began] = [`uploads/${++this.uploadCount}.png`, this.phase]
    const request = { method: 'PUT', path: `/photos/${name}`, headers: { 'x-amz-acl': acl }, body: tinyPhoto }
    const { status, body } = await sendTo(this.#url, { ...request, credentials: key })
    if (status !== 200) throw new Error(`${status} for the upload of ${name}: ${String(body)}`)
    this.counts[this.phase].uploads++
    const isPublic = acl === 'public-read' || this.phase === 'before'
    // A private upload that overlaps the command may count as an earlier one.
    if (!isPublic && began !== 'after') return
    this.statuses.set(name, isPublic ? 200 : 403)
    await this.#read(name, {}, this.statuses.get(name))
  }
}
