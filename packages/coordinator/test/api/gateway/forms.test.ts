// An HTML form with a file, as browsers and curl -F send it, is stored as the file.
import { send } from '@backpack/test-cluster/http-request'
import { expect, it } from 'vitest'
import { type SmallGateway, smallGateway } from './small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const sharedGateway = sharedFixture(() => smallGateway({ nodesPerShard: [1] }))

const photo = Buffer.from('\r\n--x\r\nno end: \0\xff', 'latin1')

async function post(gateway: SmallGateway, target: string, form: FormData) {
  const response = await fetch(`${gateway.gatewayUrl}${target}`, { method: 'POST', body: form })
  return [response.status, await response.text()] as const
}

it('the file is stored with its type, whatever its size, and other fields are left out', async () => {
  const gateway = await sharedGateway()
  for (const [key, bytes] of [
    ['small', photo],
    ['large', Buffer.alloc(1_100_001, photo)],
  ] as const) {
    const form = new FormData()
    form.set('title', 'My cat')
    form.set('photo', new File([bytes], '../cat?.webp', { type: 'image/webp' }))
    form.set('button', 'Send')
    const [status, text] = await post(gateway, `/upload/1/${key}`, form)
    expect([status, text]).toEqual([200, expect.stringContaining(`"size":${bytes.length}`)])
    const stored = await send(gateway.gatewayPort, 'GET', `/get/1/${key}`)
    expect(stored.headers['content-type']).toBe('image/webp')
    expect(stored.body.equals(bytes)).toBe(true)
  }
})

it.each([
  ['no file', (form: FormData) => form.set('title', 'My cat')],
  [
    'two files',
    (form: FormData) => {
      form.append('photo', new File(['one'], 'a'))
      form.append('photo', new File(['two'], 'b'))
    },
  ],
  ['an empty file', (form: FormData) => form.set('photo', new File([], ''))],
])('a form with %s is refused, and nothing is stored', async (_what, fill) => {
  const gateway = await sharedGateway()
  const form = new FormData()
  fill(form)
  const [status, text] = await post(gateway, '/upload/1/a', form)
  expect([status === 400 || status === 411, text]).toEqual([true, expect.stringMatching(/file|byte/)])
  expect(await gateway.node('11').read('a')).toBeUndefined()
})

it.each([
  [
    'without its end',
    'multipart/form-data; boundary=x',
    '--x\r\nContent-Disposition: form-data; name=a; filename=b\r\n\r\nhalf',
  ],
  ['without a boundary', 'multipart/form-data', 'x'],
  [
    'whose file is encoded',
    'multipart/form-data; boundary=x',
    '--x\r\nContent-Disposition: form-data; name=a; filename=b\r\nContent-Transfer-Encoding: base64\r\n\r\neA==\r\n--x--\r\n',
  ],
])('a form %s is refused, and nothing is stored', async (_what, type, body) => {
  const gateway = await sharedGateway()
  const response = await send(gateway.gatewayPort, 'POST', '/upload/1/a', {
    headers: { 'Content-Type': type },
    body,
  })
  expect([response.status, response.body.toString()]).toEqual([400, expect.stringMatching(/form/)])
  expect(await gateway.node('11').read('a')).toBeUndefined()
})
