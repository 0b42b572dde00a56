// A signature is valid for one photo of one bucket, for one purpose and time, at both listeners. The user has the same token in
// every bucket here, so that nothing but the signed text can make a difference.
import { send } from '@backpack/test-cluster/http-request'
import { signLink } from '../../../src/client/sign-link.js'
import { expect, test } from 'vitest'
import { aclLine, smallGateway, tokenOf } from './small-gateway.js'

const secondsAhead = 600
const linkTo = (method: string, path: string, expiresInSeconds = secondsAhead) =>
  signLink({
    ...{ method, path, user: 'wendy', token: tokenOf('wendy') },
    expiresAtSeconds: Math.floor(Date.now() / 1000) + expiresInSeconds,
  })

test('a link grants access only to what it was signed for', async () => {
  const wendy = [aclLine('wendy', 'write')]
  const gateway = await smallGateway({ nodesPerShard: [1, 1], acls: { 1: wendy, 2: wendy } })
  for (const id of ['11', '21']) {
    for (const name of ['tax.jpg', 'cat.jpg']) await gateway.node(id).store.put(name, Buffer.from(`in ${id}`))
  }
  const { gatewayPort, port: plainPort } = gateway
  const request = async (port: number, method: string, target: string) =>
    (await send(port, method, target, method === 'PUT' ? { body: 'forged' } : {})).status
  const read = linkTo('GET', '/get/1/cat.jpg')
  const write = linkTo('PUT', '/upload/1/cat.jpg')
  expect(await request(gatewayPort, 'GET', read)).toBe(200)
  const variant = signLink({
    ...{ method: 'GET', path: '/get/1/cat.jpg', query: { w: '400' }, user: 'wendy', token: tokenOf('wendy') },
    expiresAtSeconds: Math.floor(Date.now() / 1000) + secondsAhead,
  })
  const [unsigned = '', signature] = variant.split('&signature=')
  const headers = { authorization: `Backpack wendy:${signature}` }
  expect((await send(gatewayPort, 'GET', unsigned, { headers })).status).toBe(403)
  const others = {
    'the original of a variant': [gatewayPort, 'GET', variant],
    'another bucket': [gatewayPort, 'GET', read.replace('/1/', '/2/')],
    'another name': [gatewayPort, 'GET', read.replace('cat', 'tax')],
    'another purpose': [gatewayPort, 'GET', read.replace('/get/', '/lookup/')],
    'a later time': [gatewayPort, 'GET', read.replace(/expires=\d+/, 'expires=99999999999')],
    'a time that is over': [gatewayPort, 'GET', linkTo('GET', '/get/1/cat.jpg', -1)],
    'an upload': [gatewayPort, 'PUT', read.replace('/get/', '/upload/')],
    'another listener': [plainPort, 'GET', read.replace('/get/1/', '/1:')],
    'an upload to another bucket': [gatewayPort, 'PUT', write.replace('/1/', '/2/')],
    'an upload of another name': [gatewayPort, 'PUT', write.replace('cat', 'tax')],
    'a read of what may be written': [gatewayPort, 'GET', write.replace('/upload/', '/get/')],
    'a deletion': [gatewayPort, 'POST', write.replace('/upload/', '/delete/')],
  } as const
  for (const [what, [port, method, target]] of Object.entries(others)) {
    expect({ what, status: await request(port, method, target) }).toEqual({ what, status: 403 })
  }
  for (const id of ['11', '21']) expect((await gateway.node(id).read('cat.jpg'))?.toString()).toBe(`in ${id}`)
  expect(await request(gatewayPort, 'PUT', write)).toBe(200)
})
