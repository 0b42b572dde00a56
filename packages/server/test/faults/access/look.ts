// One look at the bucket: what a stranger gets from every machine by every route, and what the owner is shown.
import type { PublicRight } from '@backpack/cluster-model'
import type { Session } from '@backpack/console'
import { type BufferedResponse, jsonOf } from '@backpack/test-cluster/http-request'
import type { TestServer } from '@backpack/test-cluster/test-server'
import sharp from 'sharp'
import { expect } from 'vitest'
import { eventually } from '../owner/violation.js'
import { movedName, names, type Probe, probes, showProbe } from './probes.js'
import { domain, key, labelOf, neighbour, type Request, sendTo, type Site } from './site.js'

export type Mode = 'grants' | 'variants' | 'acls'

export interface View {
  readonly mode: Mode
  /** The probes that are not refused. A stranger who is told that an object is missing would get it if it existed. */
  readonly open: ReadonlySet<Probe>
  /** The label of each object that exists. */
  readonly contents: ReadonlyMap<string, string>
  /** From `bucket show`. */
  readonly rights: readonly PublicRight[]
  /** From `backpack acl`. */
  readonly listed: ReadonlySet<string>
  readonly isMoving: boolean
  readonly atMs: number
  /** Where routes, machines or tools contradict each other. */
  readonly faults: readonly string[]
}

const markedImages = new Map<string, boolean>()

/** `movedKey` is the key that `movedName` stands for. */
export async function look(site: Site, movedKey: string): Promise<View> {
  const keyOf = (name: string) => (name === movedName ? movedKey : name)
  const faults: string[] = []
  const machine = site.anyMachine
  const shown = await machine.run('bucket', 'show', 'photos', '--json')
  const rights = (JSON.parse(shown) as { named: [{ public: PublicRight[] }] }).named[0].public

  // The stranger comes first, because the owner's read would copy the file of the origin.
  const visits = await Promise.all(site.machines.map((each) => visit(site, each, keyOf, faults)))
  const { open } = visits[0]!
  for (const probe of probes)
    if (visits.some((each) => each.open.has(probe) !== open.has(probe)))
      faults.push(`Routes: only one machine gives the ${showProbe(probe)}`)

  const read = (path: string) => verdictOf(machine.url, { path, credentials: key })
  const bucket = jsonOf<Session>(await read('/-/ui/session')).buckets.find(({ name }) => name === 'photos')!
  const { hasObjectAcls, publicVariants, publicText, isMoving } = bucket
  if (!publicText.endsWith(rights.map(({ text }) => text).join(' and ') || 'private'))
    faults.push(`Description: unlike \`bucket show\`, the console says: ${publicText}`)

  const [contents, flagged] = [new Map<string, string>(), new Set<string>()]
  for (const name of [...names, movedName]) {
    const { status, body, headers } = await read(`/photos/${keyOf(name)}`)
    expect([200, 404], `The owner reads ${name}`).toContain(status)
    if (status === 200) contents.set(name, labelOf(body))
    if (headers['x-backpack-acl'] === 'public-read') flagged.add(name)
    if (visits.some(({ labels }) => labels.has(name) && labels.get(name) !== contents.get(name)))
      faults.push(`Routes: a stranger gets another version of ${name} than the owner`)
  }

  const listed = new Set<string>()
  if (hasObjectAcls) {
    const { code, stdout, stderr } = await machine.attempt('acl', 'photos', '--json')
    // During a move, the command ends by saying that its list may be incomplete.
    if (!isMoving) expect(code, stderr).toBe(0)
    for (const name of [...names, movedName]) {
      if (stdout.includes(JSON.stringify(keyOf(name)))) listed.add(name)
      if (listed.has(name) !== flagged.has(name))
        faults.push(`Description: \`acl\` and the header for the console disagree about ${name}`)
    }
  }
  const mode = hasObjectAcls ? 'acls' : publicVariants ? 'variants' : 'grants'
  return { mode, open, contents, rights, listed, isMoving, atMs: Date.now(), faults }
}

async function visit(site: Site, machine: TestServer, keyOf: (name: string) => string, faults: string[]) {
  const plainUrl = /Plain API: (\S+)/.exec(machine.process!.stderr)![1]!
  const open = new Set<Probe>()
  const labels = new Map<string, string | undefined>()
  const tryProbe = async (probe: Probe) => {
    const { same, narrower = [], plain = [] } = routesOf(probe, keyOf(probe.name), site.storedPrefix)
    const report = (request: Request, status: number) =>
      faults.push(`Routes: ${status} for ${JSON.stringify(request)}, as the ${showProbe(probe)}`)
    const { status, body } = await verdictOf(machine.url, same[0]!)
    if (![200, 204, 403, 404].includes(status)) report(same[0]!, status)
    for (const request of same.slice(1)) {
      const other = (await verdictOf(machine.url, request)).status
      if (status < 400 ? other >= 400 : other !== status) report(request, other)
    }
    // Whoever may list the bucket learns that an object is missing, but not that its variant is.
    const isOnlyListable =
      status === 404 &&
      probe.kind === 'original' &&
      (await verdictOf(machine.url, { path: '/photos' })).status === 200 &&
      (await verdictOf(machine.url, { path: `${same[0]!.path}?fm=json` })).status === 403
    if (status === 403 || isOnlyListable) {
      for (const request of [...narrower, ...plain]) {
        const other = (await verdictOf(plain.includes(request) ? plainUrl : machine.url, request)).status
        if (other < 400) report(request, other)
      }
      return
    }
    open.add(probe)
    if (probe.kind === 'original') labels.set(probe.name, status === 200 ? labelOf(body) : undefined)
    // The next probe is the same variant without a watermark.
    if (probe.kind === 'variant' && status === 200 && !(await hasWatermark(body)))
      open.add(probes[probes.indexOf(probe) + 1]!)
  }
  await Promise.all(probes.filter(({ kind }) => kind !== 'unmarked variant').map(tryProbe))
  return { open, labels }
}

/** The routes of `same` must agree. The others must refuse whatever those refuse. */
function routesOf(
  { kind, width }: Probe,
  name: string,
  storedPrefix: string,
): { same: Request[]; narrower?: Request[]; plain?: Request[] } {
  const headers = { Host: `photos.${domain}` }
  if (kind === 'write') return { same: [{ method: 'DELETE', path: `/photos/${name}` }] }
  if (kind === 'listing')
    return {
      same: [{ path: `/photos?prefix=${name}` }, { path: `/?list-type=2&prefix=${name}`, headers }],
      narrower: [{ path: `/photos?versions&prefix=${name}` }],
    }
  const path = `/photos/${name}`
  if (kind !== 'original')
    return {
      same: [{ path: `${path}?w=${width}` }, { method: 'HEAD', path: `/${name}?w=${width}`, headers }],
    }
  return {
    same: [
      { path },
      { method: 'HEAD', path },
      { path: `/${name}`, headers: { ...headers, Range: 'bytes=0-9' } },
      { path, headers: { 'If-None-Match': '*' } },
    ],
    narrower: [
      { path: `${path}?partNumber=1` },
      { path: `${path}?fm=json` },
      { path: `/-/ui/image?bucket=photos&key=${name}` },
      { path, credentials: neighbour },
      { method: 'PUT', path: '/other/copy', headers: { 'x-amz-copy-source': path }, credentials: neighbour },
    ],
    plain: [{ path: `/1:${storedPrefix}${name}` }],
  }
}

/** A busy server responds with 503, for example while an image process starts. That says nothing about access. */
async function verdictOf(url: string, request: Request): Promise<BufferedResponse> {
  let response!: BufferedResponse
  await eventually(async () => {
    response = await sendTo(url, request)
    if (response.status !== 503) return undefined
    const fault = `Routes: 503 for ${request.path}: ${String(response.body)}`
    console.log(fault)
    return fault
  })
  return response
}

async function hasWatermark(image: Buffer): Promise<boolean> {
  const id = image.toString('base64')
  if (!markedImages.has(id))
    markedImages.set(
      id,
      (await sharp(image).removeAlpha().raw().toBuffer()).some((level) => level > 32),
    )
  return markedImages.get(id)!
}
