// The HTTP API of a simulated store, as far as coordinators and replicators use it for small objects without an expiry.
import { storeStats } from '../../../src/helpers/store-stats.js'
import {
  type BatchRecord,
  encodeBatch,
  expectedIn,
  type Fence,
  fenceHeader,
  fencingStatus,
  formatChecksum,
  formatVersion,
  headerLines,
  headersInLines,
  lineageJsonOf,
  metadataOfUpload,
  onDiskStatus,
  parseFence,
  readBatch,
  type ReceivedRecord,
  protocolNumber,
} from '../../../../packages/protocol/src/index.js'
import { sleep } from '../../../../packages/system/src/index.js'
import { digestOf, listGroups, listNames } from './store-listings.js'
import {
  failureOf,
  jsonResponse,
  responseOf,
  type StoreRequest,
  type StoreResponse,
  versionHeaderOf,
} from './store-messages.js'
import { checksumOf, detailsOf, type Needle, type StoreModel } from './store-model.js'

interface Call extends StoreRequest {
  readonly store: StoreModel
  readonly query: URLSearchParams
  readonly fence: Fence | undefined
  readonly sender: string
}

type Route = (call: Call) => StoreResponse | Promise<StoreResponse>

const routes: Readonly<Record<string, Route>> = {
  'GET /-/live': () => jsonResponse({ live: true }),
  'GET /-/ready': () => jsonResponse({ ready: true }),
  'GET /-/stats': ({ store }) => jsonResponse(statsOf(store)),
  'GET /-/lease': ({ store }) => jsonResponse({ remainingMs: store.leases.remainingMs }),
  'POST /-/lease': grantLease,
  'GET /-/bucket-digests': ({ store }) => jsonResponse(store.fences.digests),
  'POST /-/bucket-digests': ({ store, query }) => {
    store.learn({ model: Number(query.get('model')) })
    store.fences.learnDigests({ model: Number(query.get('model')), digests: query.get('digests') ?? '' })
    return jsonResponse({ model: store.fences.digests.model })
  },
  'GET /-/lineage': async ({ store, query }) => {
    if (Number(query.get('wait')) > 0) await sleep(Number(query.get('wait')))
    return lineageOf(store)
  },
  'POST /-/lineage': ({ store, query }) => {
    const { files, run } = store
    const verdict = query.get('verdict')
    if (verdict !== 'known' && verdict !== 'sound')
      throw new Error(`An intact store got the verdict ${verdict}`)
    if (verdict === 'sound') files.node = query.get('node') ?? undefined
    if (verdict === 'sound' && files.runs.length === 0) files.runs = [run]
    return lineageOf(store)
  },
  'POST /-/replaced-names': ({ store: { leases }, query }) => {
    const id = query.get('id') ?? ''
    if (query.get('step') === 'end') return jsonResponse({ names: leases.replaced.end(id) })
    leases.replaced.begin(id)
    return jsonResponse({})
  },
  'POST /-/tombstones': ({ store: { files }, query }) => {
    files.tombstonesSafeBeforeMs = Math.max(files.tombstonesSafeBeforeMs, Number(query.get('safeBefore')))
    return jsonResponse({ safeBeforeMs: files.tombstonesSafeBeforeMs })
  },
  'POST /-/retention': ({ store: { files }, body }) => {
    const { retention } = JSON.parse(body.toString()) as { retention: { revision: number } | null }
    files.retentionRevision = retention?.revision ?? 0
    return jsonResponse({ retention })
  },
  'GET /-/losses': () => jsonResponse({ losses: [] }),
  'POST /-/history-gap': () => jsonResponse({}),
  'GET /-/names': async ({ store, query }) => responseOf(200, await listNames(store, query)),
  'GET /-/digest': async ({ store, query }) => responseOf(200, await digestOf(store, query)),
  'POST /-/blobs': batchOf(putRecord),
  'POST /-/blobs/head': batchOf(headRecord),
  'POST /-/blobs/read': batchOf(readRecord),
  'POST /-/blobs/tombstones': batchOf(deleteRecord),
}

/** Rejects if the model lacks the route. */
export async function respond(
  store: StoreModel,
  request: StoreRequest,
  sender: string,
): Promise<StoreResponse> {
  const { method, path, headers } = request
  const [target = '', search] = path.split('?')
  const fence = parseFence(headers[fenceHeader] ?? '')
  const call = { ...request, store, query: new URLSearchParams(search), fence, sender }
  const route = routes[`${method} ${target}`] ?? routeByPrefix(target)
  if (route === undefined) throw new Error(`The model of a store lacks the route ${method} ${path}`)
  // The rules of admit-request.ts.
  const isRead = method === 'GET' || method === 'HEAD'
  if (!isRead || target === '/-/stats' || target === '/-/names') store.learn(fence)
  const needsCurrentModel = isRead ? target !== '/-/stats' : /^\/-\/blobs\/(?:head|read)/.test(target)
  let response: StoreResponse
  try {
    if (needsCurrentModel && store.fences.isOutdated(fence)) throw store.fences.outdatedError()
    response = await route(call)
  } catch (error) {
    response = failureOf(error)
  }
  return method === 'HEAD' ? { ...response, body: Buffer.alloc(0) } : response
}

function routeByPrefix(target: string): Route | undefined {
  if (/^\/-\/[bup]\//.test(target)) return serveBlob
  const [, group] = /^\/-\/digest\/(.+)/.exec(target) ?? []
  if (group === undefined) return undefined
  return async ({ store, query }) => responseOf(200, await listGroups(store, group, query))
}

async function serveBlob({
  store,
  method,
  path,
  headers,
  body,
  fence,
  sender,
}: Call): Promise<StoreResponse> {
  const name = decodeURIComponent(path.slice(1))
  if (method === 'GET' || method === 'HEAD') {
    const needle = await store.read(name)
    if (needle?.data === undefined)
      return responseOf(needle ? 410 : 404, '{}', versionHeaderOf(needle?.version))
    return responseOf(200, needle.data, {
      ...headersInLines(needle.metadata),
      ...headersOf(needle),
      'content-type': needle.contentType,
    })
  }
  const version = BigInt(`0x${headers['x-backpack-version']}`)
  const contentType = headers['content-type'] ?? 'application/octet-stream'
  const metadata = headerLines(metadataOfUpload(headers, { isCopy: true })?.headers ?? {})
  const needle = { version, data: method === 'PUT' ? body : undefined, contentType, metadata }
  const result = await store.write({ name, needle, fence, sender })
  if (result === 'needless') return responseOf(404, '{}')
  const status = method === 'PUT' && result === 'created' ? 201 : 204
  return responseOf(status, '', { ...headersOf(needle), ...versionHeaderOf(version) })
}

function batchOf(serve: (call: Call, record: ReceivedRecord) => Promise<BatchRecord>): Route {
  return async (call) => {
    const batch = readBatch(call.body)
    if (typeof batch === 'string') throw new Error(batch)
    const results = batch.records.map(async (record, place): Promise<BatchRecord> => {
      try {
        return { ...(await serve(call, record)), place }
      } catch (error) {
        const { status, version = 0n, body } = failureOf(error)
        return { status, version, data: body, place }
      }
    })
    return responseOf(200, encodeBatch(await Promise.all(results)).bytes)
  }
}

async function putRecord({ store, fence, sender }: Call, record: ReceivedRecord): Promise<BatchRecord> {
  const { name, version, data, metadata } = record
  const expected = expectedIn(record)
  const needle = { version, data, metadata, contentType: record.contentType || 'application/octet-stream' }
  const result = await store.write({ name, needle, fence: expected ? { ...fence, expected } : fence, sender })
  return { status: result === 'created' ? 201 : 204, version }
}

async function deleteRecord(
  { store, fence, sender }: Call,
  { name, version, metadata }: ReceivedRecord,
): Promise<BatchRecord> {
  if (store.peek(name) !== undefined) return { status: onDiskStatus }
  const needle = { version, data: undefined, contentType: '', metadata }
  return { status: (await store.write({ name, needle, fence, sender })) === 'needless' ? 404 : 204 }
}

async function headRecord({ store }: Call, { name, status }: ReceivedRecord): Promise<BatchRecord> {
  if (status === fencingStatus && !store.fences.fenceName(name)) return { status }
  const needle = status === 0 ? await store.read(name) : store.peek(name)
  if (needle === 'on disk') return { status: onDiskStatus }
  if (needle?.data === undefined) return absenceOf(needle)
  const { version, contentType, metadata, data } = needle
  const facts = JSON.stringify({ sizeBytes: data.length, checksum: formatChecksum(checksumOf(needle)) })
  return { status: 200, version, contentType, metadata, data: Buffer.from(facts) }
}

async function readRecord({ store }: Call, { name, version: atLeast }: ReceivedRecord): Promise<BatchRecord> {
  const needle = await store.read(name)
  if (needle?.data === undefined) return absenceOf(needle)
  const { version, contentType, metadata, data } = needle
  return version < atLeast ? { status: 412, version } : { status: 200, version, contentType, metadata, data }
}

function absenceOf(tombstone: Needle | undefined): BatchRecord {
  return tombstone === undefined ? { status: 404 } : { status: 410, version: tombstone.version }
}

function headersOf(needle: Needle): StoreResponse['headers'] {
  const etag = `"${formatVersion(needle.version)}-${formatChecksum(checksumOf(needle))}"`
  return needle.metadata.length === 0
    ? { etag }
    : { etag, 'x-backpack-details': formatChecksum(detailsOf(needle)) }
}

async function grantLease({ store, query }: Call): Promise<StoreResponse> {
  const { leases, fences, disk } = store
  if (query.has('model')) {
    store.learn({ model: Number(query.get('model')) })
    await fences.olderWrites
  }
  if (query.has('fence')) await fences.fenceAllNames()
  const after = query.has('after') ? Number(query.get('after')) : undefined
  const report = query.has('term') ? leases.report(after) : leases.grant(after)
  return jsonResponse({ ...report, model: fences.report().model, disk: disk.report() })
}

function lineageOf({ files, run, openedWithChangeMs }: StoreModel): StoreResponse {
  const { node, changedAtMs, needles, runs } = files
  const intact = { isUnverified: false, awaitsVerdict: false, damagesNoted: 0 }
  const history = { run, earlierRuns: runs.slice(1), changedAtMs, openedWithChangeMs }
  return jsonResponse(lineageJsonOf({ ...history, ...intact, node, isEmpty: needles.size === 0 }))
}

function statsOf({ files, disk, fences }: StoreModel): object {
  const needles = [...files.needles.values()]
  return storeStats({
    uuid: files.uuid,
    usedBytes: 100 * needles.length,
    availableBytes: 2 ** 40,
    keyMap: { names: needles.length, tombstones: needles.filter(({ data }) => data === undefined).length },
    highestVersionMs: Math.max(0, ...needles.map(({ version }) => Number(version >> 16n))),
    tombstonesSafeBeforeMs: files.tombstonesSafeBeforeMs,
    retention: { yields: false, guaranteedMs: 0, revision: files.retentionRevision, isAwaited: false },
    diskLoad: disk.report(),
    fences: fences.report(),
    protocol: protocolNumber,
  })
}
