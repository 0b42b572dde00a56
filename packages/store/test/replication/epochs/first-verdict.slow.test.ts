// A store cannot detect that its disk was restored from a snapshot. So a cluster node serves nothing until a replicator has checked it.
import { batchHeadTarget, encodeBatch, readBatch } from '@backpack/protocol'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { httpPaths, runDaemon, type RunOptions } from '../../helpers/daemon.js'
import { openStore } from '../../helpers/open-store.js'

const forEver = { firstVerdictMs: 3_600_000 }

async function restarted({ compared = true, storeOptions, ...options }: RunOptions & { compared?: boolean }) {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  if (compared) await first.lineage.markVerified('4')
  await first.put('cat', Buffer.from('cat'))
  await first.close()
  const { url, store } = await runDaemon({
    limits: forEver,
    ...options,
    storeOptions: { ...storeOptions, path },
  })
  const tell = (verdict: string, run = store.lineage.report().run) =>
    fetch(`${url}-/lineage?node=4&verdict=${verdict}&run=${run}`, { method: 'POST' })
  return { url, tell }
}

/** The statuses of all requests that could reveal the photo. */
function readAll(url: string): Promise<number | undefined>[] {
  const headInBatch = async () => {
    const body = encodeBatch([{ name: 'cat' }]).bytes
    const response = await fetch(new URL(batchHeadTarget, url), { method: 'POST', body })
    const batch = readBatch(Buffer.from(await response.arrayBuffer()))
    return typeof batch === 'string' ? response.status : batch.records[0]?.status
  }
  const responses = [fetch(`${url}cat`), fetch(`${url}cat`, { method: 'HEAD' }), fetch(`${url}-/names`)]
  return [...responses.map(async (response) => (await response).status), headInBatch()]
}

test.each(
  httpPaths.flatMap((httpPath) => [
    { ...httpPath, verdict: 'known', status: 200 },
    { ...httpPath, verdict: 'doubt', status: 502 },
    { ...httpPath, verdict: 'misplaced', status: 502 },
  ]),
)('reads wait for the verdict $verdict: $httpPath', async ({ fastLane, verdict, status }) => {
  const { url, tell } = await restarted({ fastLane })
  const reads = readAll(url)
  // Uploads and replicators do not wait.
  expect((await fetch(`${url}new`, { method: 'PUT', body: 'new' })).status).toBe(201)
  expect((await fetch(`${url}cat`, { headers: { 'X-Backpack-In-Doubt': 'show' } })).status).toBe(200)
  expect(await (await tell('known', 'another-run')).json()).toMatchObject({ awaitsVerdict: true })
  expect(await Promise.race([...reads, delay(100, 'none')])).toBe('none')
  await tell(verdict)
  expect(await Promise.all(reads)).toEqual([status, status, status, status])
})

test.each([
  ['whose replicator does not come', { limits: { firstVerdictMs: 50 } }],
  ['that was never in a cluster', { compared: false }],
  ['that has no siblings any more', { storeOptions: { standalone: true } }],
])('a store %s serves without a verdict', async (_, options) => {
  const { url } = await restarted(options)
  expect(await Promise.all(readAll(url))).toEqual([200, 200, 200, 200])
})

test("the verdict 'known' leaves an unverified store unverified", async () => {
  const { url, tell } = await restarted({})
  await tell('doubt')
  await tell('known')
  expect((await fetch(`${url}cat`)).status).toBe(502)
})
