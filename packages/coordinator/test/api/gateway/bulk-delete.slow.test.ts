// Many deletes in one request, each with its own outcome.
import { untilSeen } from '@backpack/test-cluster/small-cluster'
import { describe, expect, test } from 'vitest'
import { jsonOf, send } from '@backpack/test-cluster/http-request'
import { namesIn } from './names-in.js'
import { type SmallGateway, smallGateway } from './small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const emptyGateway = sharedFixture(() => smallGateway({ nodesPerShard: [1] }))

describe('a bulk delete', () => {
  function bulkDelete({ gatewayPort }: SmallGateway, body: Buffer | string, target = '/bulk_delete/1') {
    return send(gatewayPort, 'POST', target, { body })
  }

  test('of 10,000 keys, some missing or invalid, reports each failure and deletes the others', async () => {
    const gateway = await smallGateway({ nodesPerShard: [1] })
    const { store } = gateway.node('11')
    const there = Array.from({ length: 200 }, (_, at) => `there/${at}`)
    for (const name of there) await store.put(name, Buffer.from('meow'))
    await store.put('stays', Buffer.from('meow'))
    const missing = Array.from({ length: 797 }, (_, at) => `missing/${at}`)
    const impossible = [...['', 'k'.repeat(1_025)], ...Array.from({ length: 9_001 }, (_, at) => `-/${at}`)]
    const keys = [...there, ...missing, ...impossible]
    expect(keys.length).toBe(10_000)
    const response = await bulkDelete(gateway, JSON.stringify({ keys }))
    expect(response.status).toBe(200)
    const failed = jsonOf<Record<string, string>>(response)
    expect(Object.keys(failed).sort()).toEqual([...missing, ...impossible].sort())
    for (const message of Object.values(failed)) expect(message).not.toBe('')
    expect(await namesIn(gateway, '11')).toEqual(['stays'])
  })

  test('with a node down queues its deletes, and reports keys whose state is unknown', async () => {
    const gateway = await smallGateway({ nodesPerShard: [2] })
    for (const id of ['11', '12']) await gateway.node(id).store.put('on both', Buffer.from('meow'))
    await gateway.node('12').store.put('on the other', Buffer.from('meow'))
    await gateway.node('12').stop()
    await untilSeen(gateway, '12', 'down')
    const response = await bulkDelete(gateway, JSON.stringify({ keys: ['on both', 'on the other'] }))
    expect(response.status).toBe(200)
    expect(Object.keys(jsonOf(response))).toEqual(['on the other'])
    expect(await namesIn(gateway, '11')).toEqual([])
  })

  test('accepts a list as Windows editors save it, and names the line that is not valid text', async () => {
    const gateway = await smallGateway({ nodesPerShard: [1] })
    const { store } = gateway.node('11')
    const text = '\ufeff{"keys":\r\n["caf\u00e9"]}\r\n'
    for (const encoding of ['utf8', 'utf16le'] as const) {
      await store.put('caf\u00e9', Buffer.from('meow'))
      expect(jsonOf(await bulkDelete(gateway, Buffer.from(text, encoding)))).toEqual({})
      expect(await namesIn(gateway, '11')).toEqual([])
    }
    const refused = await bulkDelete(gateway, Buffer.from(text.slice(1), 'latin1'))
    expect(refused.status).toBe(400)
    expect(refused.body.toString()).toContain('line 2 is not UTF-8 text')
  })

  test('accepts keys that are properties of Object.prototype', async () => {
    const gateway = await emptyGateway()
    const keys = '["__proto__","constructor","toString"]'
    const failed = JSON.parse((await bulkDelete(gateway, `{"keys":${keys}}`)).body.toString()) as object
    expect(Object.keys(failed).sort()).toEqual(['__proto__', 'constructor', 'toString'])
  })

  test.each([
    ['nothing', ''],
    ['no JSON', '{'],
    ['no keys', '{}'],
    ['an empty list', '{"keys":[]}'],
    ['no list', '{"keys":"a"}'],
    ['numbers', '{"keys":[1]}'],
    ['more than 10,000', JSON.stringify({ keys: Array.from({ length: 10_001 }, String) })],
  ])('refuses %s', async (_, body) => {
    const gateway = await emptyGateway()
    expect((await bulkDelete(gateway, body)).status).toBe(400)
  })

  test('rejects a path with anything after the bucket, and an unknown bucket', async () => {
    const gateway = await emptyGateway()
    for (const target of ['/bulk_delete', '/bulk_delete/', '/bulk_delete/1/a', '/bulk_delete/9']) {
      expect((await bulkDelete(gateway, '{"keys":["a"]}', target)).status).toBe(400)
    }
  })
})
