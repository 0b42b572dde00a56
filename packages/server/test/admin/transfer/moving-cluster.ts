// A cluster with the buckets `photos` and `copy`. As with `npm start`, its queue is held by a process that runs.
import { addBucket } from '@backpack/cluster-model'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { type ClusterPlan, smallCluster } from '@backpack/test-cluster/small-cluster'
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { expect } from 'vitest'
import type { Bucket } from '../../../../coordinator/src/core/bucket/objects/bucket.js'
import { backpackCluster } from '../backpack-cluster.js'

export interface Summary {
  readonly counts: Readonly<Record<string, number>>
  readonly equal: { readonly photos: number; readonly checksum: string }
}

const awsVariables = [
  'ACCESS_KEY_ID',
  'SECRET_ACCESS_KEY',
  'SESSION_TOKEN',
  'ENDPOINT_URL',
  'ENDPOINT_URL_S3',
]
/** The user who runs the tests may have an account. */
const noAccount = Object.fromEntries(awsVariables.map((name) => [`AWS_${name}`, '']))

/** Unless `areNew` is set, the buckets have no namespace of their own. */
export async function movingCluster(plan: ClusterPlan = {}, { areNew = false } = {}) {
  const cluster = await smallCluster({
    limits: { probeAnswerMs: 60_000, probeFailedEveryMs: 500, nameIndexMs: 60_000 },
    ...plan,
  })
  const { tree, coordinator, treeFile } = cluster
  for (const name of ['photos', 'copy']) await addBucket(tree, areNew ? { name } : { name, namespace: name })
  await until(() => coordinator.snapshot.buckets.size === 2, 'the buckets are known')
  const env: Record<string, string> = { ...noAccount, BACKPACK_FILE: treeFile }
  const run = (...args: string[]) => backpackCluster(args, { env })
  const move = async (...args: string[]) => {
    const { code, stdout, stderr } = await run(...args, '--json')
    expect(code, stdout + stderr).toBe(0)
    return JSON.parse(stdout) as Summary
  }
  return {
    ...cluster,
    env,
    run,
    move,
    photos: coordinator.bucket('photos'),
    copy: coordinator.bucket('copy'),
  }
}

export function makeTree(files: Readonly<Record<string, string | Buffer>>): string {
  const root = temporaryDirectory()
  for (const [name, data] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(root, name)), { recursive: true })
    fs.writeFileSync(join(root, name), data)
  }
  return root
}

/** Returns how many photos there are. */
export async function putOddPhotos(bucket: Bucket): Promise<number> {
  const names = [
    'stats',
    '-/b/copy/x',
    '../up',
    'a',
    'a/b.jpg',
    '/x//y',
    'zero\0\n',
    "ü +%20&<?#'(*).png",
    'y'.repeat(900),
  ]
  await Promise.all(names.map((name) => bucket.put(name, Buffer.from(name))))
  await bucket.put('folder/', Buffer.alloc(0))
  const disposition = Buffer.from('attachment; filename=Fähre 日本').toString('latin1')
  const headers = {
    'content-disposition': disposition,
    'cache-control': 'max-age=5',
    'content-encoding': 'gzip',
    'x-amz-meta-by': 'me',
  }
  await bucket.put('cat', Buffer.from('cat'), { contentType: 'image/x-own', headers })
  const upload = await bucket.uploads.begin('film.mp4')
  const parts = [1, 2].map((number) =>
    bucket.uploads.putPart({ ...upload, number }, Buffer.alloc(700_000, number)),
  )
  await bucket.uploads.complete(upload, await Promise.all(parts))
  return names.length + 3
}

/** Stores build their name index at the first listing. On a busy machine that exceeds the timeout of a coordinator. */
export function untilListed(bucket: Bucket): Promise<void> {
  return until(() => bucket.list({ limit: 1 }).then(Boolean), 'the bucket can be listed', 600_000)
}

/** All that must survive a move, by name. */
export async function contentsOf(bucket: Bucket): Promise<Record<string, object>> {
  await untilListed(bucket)
  const contents: Record<string, object> = {}
  for (const { name } of (await bucket.list()).photos) {
    const { photo, body } = (await bucket.get(name))!
    const { contentType, headers, expiresAtMs } = photo
    contents[name] = { contentType, headers, expiresAtMs, sha256: hash('sha256', await buffer(body)) }
  }
  return contents
}
