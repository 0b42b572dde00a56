// A small cluster with buckets and an S3 listener, and a client that sends exactly what it is told.
import { addBucket, createKey, treePaths } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { until } from '@backpack/test-cluster/until'
import { type ClusterPlan, smallCluster } from '@backpack/test-cluster/small-cluster'
import { type RequestToSign, bytesOf, prepare, type Prepared, tokenOf } from './signing.js'

export interface S3Plan extends ClusterPlan {
  /** The flags of the users of each bucket. Default: `photos`, which wendy may write. */
  readonly buckets?: Readonly<Record<string, Readonly<Record<string, number>>>>
  readonly fastLane?: boolean
  /** Opens the combined port instead of the S3 listener. Requests then have the Host `localhost`. */
  readonly combined?: boolean
  /** Waits for the name indexes. On a busy machine a store takes longer to start one than a coordinator waits. */
  readonly lists?: boolean
}

export interface Sent extends RequestToSign {
  /** The port of another listener. */
  readonly port?: number
  /** Changes the request after it was signed. */
  readonly tamper?: (request: Prepared) => unknown
}

export async function smallS3({ buckets = { photos: { wendy: 2 } }, fastLane = true, ...plan }: S3Plan = {}) {
  const cluster = await smallCluster({ nodesPerShard: [1], ...plan })
  for (const { store } of plan.lists ? cluster.nodes.values() : [])
    await until(() => store.list().then(Boolean, () => false), 'the store can list')
  const { coordinator, tree } = cluster
  for (const [name, users] of Object.entries(buckets)) {
    const acl = Object.entries(users).map(([user, flags]) => ({
      user,
      flags,
      token: new Secret(tokenOf(user)),
    }))
    await addBucket(tree, { name, acl })
    if (acl.length === 0) await leaveOpen(name)
    await until(() => coordinator.snapshot.buckets.has(name), `bucket ${name} is known`)
  }
  const address = { host: '127.0.0.1', port: 0, fastLane }
  const s3 = await (plan.combined ? coordinator.listenCombined(address) : coordinator.listenS3(address))
  const host = plan.combined ? { host: 'localhost' } : {}

  /** Empties the list of a bucket. No edit does that while keys exist, but stored configurations have such buckets. */
  async function leaveOpen(name: string): Promise<void> {
    const { data, version } = (await tree.get(treePaths.bucketsMap))!
    const { buckets: map } = JSON.parse(data.toString()) as { buckets: Record<string, { acl: unknown[] }> }
    map[name]!.acl = []
    await tree.set(treePaths.bucketsMap, Buffer.from(JSON.stringify({ format: 2, buckets: map })), version)
    await until(() => coordinator.snapshot.buckets.get(name)?.access === 'open', `bucket ${name} is open`)
  }

  /** `line` is the method and the target. wendy signs unless `user` is given. */
  async function ask(line: string, sent: Sent = {}) {
    const [method = '', target = ''] = line.split(' ')
    const request = await prepare(method, target, {
      user: 'wendy',
      ...sent,
      headers: { ...host, ...sent.headers },
    })
    sent.tamper?.(request)
    const { status, headers, body } = await requestOnce(sent.port ?? s3.port, bytesOf(request), {
      head: method === 'HEAD',
    })
    const text = body.toString()
    const all = (name: string) =>
      [...text.matchAll(new RegExp(`<${name}>([^<]*)</`, 'g'))].map((match) => match[1]!)
    return {
      /** The status, and the code of an error: `404 NoSuchKey`. */
      outcome: [status, ...(status >= 400 ? all('Code') : [])].join(' '),
      headers: Object.fromEntries(headers.map(([name, value]) => [name.toLowerCase(), value])),
      body,
      text,
      all,
    }
  }

  /** root is an admin without access to any bucket. */
  async function addAdminKey(): Promise<void> {
    const secretKey = new Secret(tokenOf('root'))
    await createKey(tree, { accessKey: 'root', secretKey, buckets: [], admin: true })
    await until(() => coordinator.snapshot.adminAccess !== 'open', 'the key is known')
  }

  async function storedNames(): Promise<string[]> {
    const names: string[] = []
    for (const { store } of cluster.nodes.values())
      for await (const { info } of store.scan()) names.push(info.name)
    return names
  }

  const outcome = async (line: string, sent?: Sent) => (await ask(line, sent)).outcome
  const metrics = async () => (await fetch(`${cluster.url}/-/metrics`)).text()
  return { ...cluster, s3, ask, outcome, addAdminKey, leaveOpen, storedNames, metrics }
}

export const anonymous = { user: undefined }

/** For `tamper`. */
export function replacing(pattern: RegExp | string, text: string): (request: Prepared) => void {
  return (request) => {
    request.body = Buffer.from(request.body.toString('latin1').replace(pattern, text), 'latin1')
  }
}
