// Unpacks a site that an earlier release has written, and repeats the requests whose responses were recorded then. See README.md.
import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { globSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { zstdDecompressSync } from 'node:zlib'
import { onTestFinished, vi } from 'vitest'
import { s3Client } from '../../../packages/server/test/start/s3-client.js'
import { runHosted } from '../../src/helpers/command-host.js'
import { temporaryDirectory } from '../../src/helpers/temporary-directory.js'
import { freePort } from '../../src/servers/free-port.js'

const fixtures = join(import.meta.dirname, 'fixtures')
const hourMs = 3_600_000
/** The response headers that are part of an outcome. */
const recordedHeaders = ['etag', 'content-type', 'x-amz-meta-camera', 'access-control-allow-origin']

export const releases = globSync('*.tar.zst', { cwd: fixtures })
  .map((name) => basename(name, '.tar.zst'))
  .sort()

/** The SHA-256 of each photo, by its path. A deleted photo has null. */
export type Photos = Readonly<Record<string, string | null>>

type PortName = 's3' | 'plain' | 'gateway' | 'receiver' | 'other' | 'store1' | 'store2'

/** The file expected.json of a site. */
interface Expected {
  readonly folder: string
  readonly ports: Readonly<Record<PortName, number>>
  readonly writtenAtMs: number
  /** The directories of the two stores. The second has missed the last changes. */
  readonly disks: readonly [string, string]
  /** The secret of each key. */
  readonly keys: Readonly<Record<string, string>>
  /** Each request, as `KEY METHOD PATH`, with its outcome. */
  readonly responses: readonly (readonly [string, string])[]
  /** The headers that these outcomes have after the `recordedHeaders`. */
  readonly furtherHeaders?: readonly string[]
  readonly clusterSecret?: string
  readonly root?: string
  readonly exported?: Photos
  readonly generations?: readonly { readonly createdAt: string; readonly photos: Photos }[]
  readonly upload?: { readonly path: string; readonly completion: string; readonly sha256: string }
  readonly events?: { readonly secret: string; readonly ids: string[]; readonly authorization?: string }
  readonly move?: { readonly reader: string; readonly photos: Photos }
  /** The paths of erased photos. Their bytes are still on the disks. */
  readonly erased?: readonly string[]
  /** The preset of each bucket that has its own. */
  readonly presets?: Readonly<Record<string, string>>
}

export type OldSite = Awaited<ReturnType<typeof unpackSite>>

/** Until the test ends, the clock of this process continues from an hour after the site was written. `given` are ports that are not chosen here. */
export async function unpackSite(
  release: string,
  kind: 'server' | 'daemons' | 'members',
  given: Readonly<Record<string, number>> = {},
) {
  const folder = join(temporaryDirectory(), kind)
  const input = zstdDecompressSync(readFileSync(join(fixtures, `${release}.tar.zst`)))
  execFileSync('tar', ['-xf', '-', '-C', dirname(folder), kind], { input })
  const at = (...names: string[]) => join(folder, ...names)
  const readJson = <Json>(name: string) => JSON.parse(readFileSync(at(name), 'utf8')) as Json

  const written = readJson<Expected>('expected.json')
  const ports = new Map<string, number>()
  for (const [name, port] of Object.entries(written.ports))
    ports.set(String(port), given[name] ?? (await freePort()))
  const relocate = (text: string) =>
    text
      .replaceAll(/\b\d{5}\b/g, (port) => String(ports.get(port) ?? port))
      .replaceAll(written.folder, folder)
  for (const name of globSync('**/*.{json,jsonl}', { cwd: folder })) rewrite(at(name), relocate)
  for (const name of globSync('**/{history,lineage}.json', { cwd: folder })) adoptVolumes(at(name))

  const expected = readJson<Expected>('expected.json')
  const clock = { aheadMs: expected.writtenAtMs + hourMs - Date.now() }
  shiftClock(clock)

  function request(key: string, method: string, path: string, body?: string): Promise<Response> {
    const { plain, gateway, s3 } = expected.ports
    const port = /^\/\d+:/.test(path) ? plain : path.startsWith('/get/') ? gateway : s3
    const secretAccessKey = expected.keys[key]
    const credentials = secretAccessKey === undefined ? undefined : { accessKeyId: key, secretAccessKey }
    // A write with this header would be refused by a bucket without CORS rules, whatever the key.
    const headers = method === 'GET' ? { origin: 'https://example.com' } : {}
    return s3Client(`http://127.0.0.1:${port}`, credentials).request(method, path, body, { headers })
  }

  async function outcomeOf(line: string): Promise<string> {
    const [key, method, path] = line.split(' ') as [string, string, string]
    const response = await request(key, method, path, method === 'PUT' ? 'probe' : undefined)
    const body = Buffer.from(await response.arrayBuffer())
    if ([401, 403].includes(response.status)) return 'denied'
    if ([404, 410].includes(response.status)) return 'missing'
    if (!response.ok) return `status ${response.status}`
    if (path.endsWith('?list-type=2'))
      return [...body.toString().matchAll(/<Key>([^<]*)/g)].map(([, name]) => name).join()
    if (method !== 'GET' || !/\.(?:jpg|png|mp4)$/.test(path)) return 'allowed'
    const headers = [...recordedHeaders, ...(expected.furtherHeaders ?? [])]
    return [hash('sha256', body), ...headers.map((name) => response.headers.get(name) ?? '-')].join(' ')
  }

  return {
    ...expected,
    clock,
    at,
    readJson,
    request,
    run: (program: string, ...words: string[]) =>
      runHosted(program, words, {
        clockAheadMs: clock.aheadMs,
        env: expected.clusterSecret === undefined ? {} : { BACKPACK_CLUSTER_SECRET: expected.clusterSecret },
      }),
    /** Sends the recorded requests in their order, and describes each outcome that differs. They remove what they upload. */
    async changedResponses({ onlyStoredPhotos = false } = {}): Promise<string[]> {
      const changed: string[] = []
      for (const [line, before] of expected.responses) {
        if (onlyStoredPhotos && !(/ GET .*\.(?:jpg|png)$/.test(line) && before !== 'missing')) continue
        const now = await outcomeOf(line)
        if (now !== before) changed.push(`${line}: was ${before}, is ${now}`)
      }
      return changed
    },
    /** Reads the photos that `photos` names, and returns them in the same form. */
    async read(photos: Photos, key = 'owner'): Promise<Photos> {
      const found: Record<string, string | null> = {}
      for (const path of Object.keys(photos)) {
        const outcome = await outcomeOf(`${key} GET ${path}`)
        found[path] = outcome === 'missing' ? null : outcome.replace(/(?<=^\w{64}) .*/, '')
      }
      return found
    },
  }
}

/** The manifest of a backup has the hash of its contents, which must follow the change. */
function rewrite(path: string, change: (text: string) => string): void {
  const before = readFileSync(path, 'utf8')
  const after = change(before)
  if (after === before) return
  const hashOf = (text: string) =>
    hash('sha256', JSON.stringify((JSON.parse(text) as { contents: unknown }).contents))
  const isManifest = /\/(?:backup(?:\.spare)?|generations\/[^/]+)\.json$/.test(path)
  writeFileSync(path, isManifest ? after.replace(hashOf(before), hashOf(after)) : after)
}

/** A store distrusts volumes that were copied, as these were by tar. An upgrade copies nothing, so the record is told of the new files. */
function adoptVolumes(record: string): void {
  const volumes = join(record, '../volumes')
  const copies = globSync('*.volume', { cwd: volumes }).map((name) => {
    const { ino, birthtimeMs } = statSync(join(volumes, name))
    return [name, `${ino}-${Math.floor(birthtimeMs)}`] as const
  })
  rewrite(record, (text) =>
    JSON.stringify({ ...(JSON.parse(text) as object), copies: Object.fromEntries(copies) }),
  )
}

/** Fake timers would stop the clock between their ticks, and the servers need a real one. */
function shiftClock(clock: { readonly aheadMs: number }): void {
  const realNow = Date.now
  const now = () => realNow() + clock.aheadMs
  const shifted = new Proxy(Date, {
    construct: (real, args) => Reflect.construct(real, args.length === 0 ? [now()] : args) as object,
    get: (real, name) => (name === 'now' ? now : (Reflect.get(real, name) as unknown)),
  })
  vi.stubGlobal('Date', shifted)
  onTestFinished(() => void vi.unstubAllGlobals())
}
