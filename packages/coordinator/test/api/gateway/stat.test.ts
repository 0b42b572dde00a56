// Which buckets /stat covers, in each list syntax.
import { describe, expect, test } from 'vitest'
import { jsonOf, send } from '@backpack/test-cluster/http-request'
import { aclLine, smallGateway } from './small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const sharedGateway = sharedFixture(() =>
  smallGateway({
    nodesPerShard: [2, 1, 1],
    admins: [aclLine('root', 'admin', 'unsigned')],
  }),
)

describe('the statistics', () => {
  interface Stat {
    readonly Buckets: Readonly<Record<string, { readonly Group: Readonly<Record<string, unknown>> }>>
  }

  async function stat(target: string) {
    const gateway = await sharedGateway()
    return send(gateway.gatewayPort, 'GET', `${target}?user=root&signature=00`)
  }

  test.each([
    ['/stat/[1,2]', ['1', '2']],
    ['/stat/%5B1,2%5D', ['1', '2']],
    ['/stat/1,2', ['1', '2']],
    ['/stat/[3]/', ['3']],
    ['/stat/[]', ['1', '2', '3']],
    ['/stat/', ['1', '2', '3']],
    ['/stat', ['1', '2', '3']],
  ])('at %s cover the buckets %j, with all their nodes', async (target, buckets) => {
    const response = await stat(target)
    expect(response.status).toBe(200)
    const { Buckets } = jsonOf<Stat & Record<string, unknown>>(response)
    expect(Object.keys(Buckets)).toEqual(buckets)
    if (buckets.includes('1')) expect(Object.keys(Buckets['1']?.Group ?? {})).toEqual(['11', '12'])
    expect(response.body.toString()).toContain('"usedBytes"')
    // The short form of a store's statistics lacks it.
    expect(response.body.toString()).toContain('"recovery"')
  })

  test.each(['/stat/[9]', '/stat/[1,9]', '/stat/[1][2]', '/stat/%ff'])('%s is refused', async (target) => {
    expect((await stat(target)).status).toBe(400)
  })
})
