// Hostile requests to the S3 listener: those made for it, and those that the other listeners get.
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { smallS3 } from '../api/s3/small-s3.js'
import { exchange } from './hostile/hostile-exchange.js'
import { type HostileRequest, HostileRequests } from './hostile/hostile-requests.js'
import { hostileBodies, hostileHead } from './hostile/hostile-s3.js'

test('hostile requests to the S3 listener do no harm', async () => {
  const random = printedRandom('hostile requests, S3')
  const total = faultCount('hostile requests to the S3 listener', { short: 250, full: 10_000 })
  const { s3, ask, storedNames } = await smallS3({ lists: true })
  const outside = { path: join(temporaryDirectory(), 'secret.txt'), relative: 'secret.txt' }
  writeFileSync(outside.path, 'this stands outside')
  await ask('PUT /photos/victim', { body: 'the victim' })
  const before = await storedNames()
  const send = async (request: HostileRequest, allowed: RegExp) => {
    const { received, statuses, overdue } = await exchange(s3.port, request)
    const text = request.bytes.toString('latin1', 0, 16_384)
    const shown = `${request.kind}: ${JSON.stringify(text.replace(/(.{1,6}?)\1{20,}/gs, '$1…').slice(0, 1_000))}`
    expect(overdue, shown).toBeUndefined()
    expect(received.toString('latin1'), shown).not.toMatch(/this stands outside|\nInjected/)
    if (request.whole) expect(statuses, shown).not.toEqual([])
    for (const status of statuses) expect.soft(String(status), shown).toMatch(allowed)
  }
  for (const request of await hostileBodies(outside.path)) await send(request, /^40[03]$/)
  const general = new HostileRequests(random, { listener: 'plain', outside })
  for (let sent = 0; sent < total; sent++)
    await send(random.chance(0.3) ? general.next() : await hostileHead(random), /^([1-4]..|501|505)$/)
  expect(await storedNames()).toEqual(before)
  expect((await ask('GET /photos/victim')).text).toBe('the victim')
})
