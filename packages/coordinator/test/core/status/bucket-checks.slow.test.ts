// `status`, `repair` and `check` notice buckets that clients cannot use.
import { readCluster } from '@backpack/cluster-model'
import { Replicator } from '@backpack/replicator'
import { runHosted } from '@backpack/test-cluster/command-host'
import { expect, onTestFinished, test } from 'vitest'
import { judgeHere } from '../../../../server/src/admin/status/judge-here.js'
import { figuresIn, queryStats } from '../../../../server/src/disks/query-stats.js'
import { backpackCluster } from '../../../../server/test/admin/backpack-cluster.js'
import { partXml } from '../../api/s3/begin-upload.js'
import { type S3Plan, smallS3 } from '../../api/s3/small-s3.js'

async function start(plan: S3Plan) {
  const s3 = await smallS3({ ...plan, limits: { bucketCheckMs: 0, nameIndexMs: 30_000 } })
  const alarms = async () => {
    const response = await fetch(`${s3.url}/-/cluster`)
    const { alarms } = (await response.json()) as { alarms: { code: string; message: string }[] }
    return alarms
      .filter(({ code }) => /^(BUCKET|PARTS)_/.test(code))
      .map(({ code, message }) => `${code} ${message}`)
  }
  const run = (...args: string[]) => backpackCluster([...args, '--file', s3.treeFile])
  return { ...s3, alarms, run }
}

test('stores without a name index, and failing lookups, raise one alarm each for all their buckets', async () => {
  const buckets = Object.fromEntries(Array.from({ length: 20 }, (_, at) => [`bucket-${at}`, { wendy: 2 }]))
  const { outcome, alarms, metrics, node } = await start({ buckets, storeOptions: { nameIndex: false } })
  expect(await outcome('GET /bucket-0?list-type=2')).toMatch(/^5/)
  await expect
    .poll(alarms)
    .toEqual([
      expect.stringMatching(
        /^BUCKET_UNLISTABLE Listings fail in buckets .* and 15 more: Shard 1 cannot list/,
      ),
    ])
  expect(await metrics()).toContain('code="BUCKET_UNLISTABLE"')
  await node('11').stop()
  await expect.poll(alarms).toContainEqual(expect.stringMatching(/^BUCKET_UNREADABLE .*Shard 1/))
})

test('stores without a name index raise the alarm even if no status request triggers a bucket check', async () => {
  const { url, tree } = await smallS3({ storeOptions: { nameIndex: false } })
  const ready = async () => (await (await fetch(`${url}/-/ready`)).json()) as { alarms: string[] }
  await expect.poll(async () => (await ready()).alarms, { timeout: 60_000 }).toContain('BUCKET_UNLISTABLE')
  const model = await readCluster(tree)
  const seen = {
    tree,
    model,
    figures: figuresIn(await queryStats(model.servers.values(), new AbortController().signal)),
    states: new Map(),
    queue: undefined,
    backups: undefined,
    parked: new Map(),
  }
  const { alarms } = await judgeHere(seen)
  expect(alarms.map(({ code }) => code)).toContain('BUCKET_UNLISTABLE')
})

test('a multipart object that lacks a part raises an alarm, and fails `check` and `repair`', async () => {
  const { ask, outcome, alarms, run, node, storedNames, tree, queue } = await start({ lists: true })
  async function upload(key: string) {
    const [uploadId = ''] = (await ask(`POST /photos/${key}?uploads`)).all('UploadId')
    const target = `/photos/${key}?uploadId=${uploadId}`
    const { headers } = await ask(`PUT ${target}&partNumber=1`, { body: key })
    const body = `<CompleteMultipartUpload>${partXml(1, headers['etag']!)}</CompleteMultipartUpload>`
    expect(await outcome(`POST ${target}`, { body })).toBe('200')
    return uploadId
  }
  await upload('whole')
  const uploadId = await upload('broken')
  const replicator = await Replicator.open({ cluster: tree, queue, repairEveryMs: 2 ** 40 })
  onTestFinished(() => replicator.close())
  const checkStore = () => runHosted('backpack', ['check', node('11').path], {})
  expect(await run('bucket', 'check')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('2 multipart objects') as string,
  })
  expect(await checkStore()).toMatchObject({ code: 0 })
  expect(await alarms()).toEqual([])

  await node('11').store.delete((await storedNames()).find((name) => name.includes(`${uploadId}/00001`))!)
  await expect
    .poll(alarms)
    .toEqual(['PARTS_MISSING Parts are missing from at least 1 multipart object in bucket photos'])
  const stdout = expect.stringContaining(
    'Bucket photos: PARTS ARE MISSING from 1 of 2 multipart objects\n  broken\n',
  ) as string
  expect(await run('bucket', 'check')).toMatchObject({ code: 1, stdout })
  expect(await run('repair', '--watch')).toMatchObject({ code: 1, stdout })
  expect(await checkStore()).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('/broken" lacks parts') as string,
  })

  expect(await outcome('DELETE /photos/broken')).toBe('204')
  await expect.poll(alarms).toEqual([])
})
