// How early and late responses about deleted photos are interpreted. Against node:http; the coordinator's tests use real stores.
import { describe, expect, test } from 'vitest'
import { httpNode } from '../listening-node.js'
import { openClient } from '../open-client.js'

const version = '0196f0a1b2c30001'
const newVersion = '0196f0a1b2c30002'
const etag = `"${newVersion}-89abcdef"`
const path = '/pets/../a%20cat%3F.jpg'

describe('an undelete', () => {
  test('sends the name of the photo unchanged, and both versions', async () => {
    const requested: unknown[] = []
    const node = await httpNode((request, response) => {
      const { method, url, headers } = request
      requested.push(method, url, headers['x-backpack-version'])
      request.on('data', (body: Buffer) => requested.push(JSON.parse(body.toString())))
      request.on('end', () => response.end(JSON.stringify({ version: newVersion, etag, more: 1 })))
    })
    const result = await openClient().undelete(node, path, { version, newVersion })
    expect(result).toEqual({ outcome: 'stored', version: newVersion, etag })
    expect(requested).toEqual(['POST', `/-/undelete${path}`, newVersion, { version }])
  })

  test.each([
    { status: 409, code: 'VERSION_CONFLICT', result: { outcome: 'older', version } },
    { status: 404, code: 'VERSION_GONE', result: { outcome: 'missing' } },
    { status: 503, code: 'STORE_BUSY', error: 'NODE_AWAY' },
    { status: 507, code: 'DISK_FULL', error: 'NODE_REFUSED' },
  ])(
    'that ends with $code has the same result in an early and a late response',
    async ({ status, code, result, error }) => {
      const early = await httpNode((_request, response) => {
        response
          .writeHead(status, { 'X-Backpack-Version': version })
          .end(JSON.stringify({ error: 'no', code }))
      })
      const late = await httpNode((_request, response) => {
        response.writeHead(200).end(`\n\n${JSON.stringify({ error: 'no', code, status, version })}\n`)
      })
      const client = openClient()
      for (const node of [early, late]) {
        const requested = client.undelete(node, path, { version, newVersion })
        if (error === undefined) expect(await requested).toEqual(result)
        else await expect(requested).rejects.toMatchObject({ code: error, details: { status, code } })
      }
    },
  )
})

test('a response that does not come from a store is rejected', async () => {
  const node = await httpNode((_request, response) => response.end('<html>'))
  await expect(openClient().deletedVersions(node, path)).rejects.toMatchObject({ code: 'NODE_REFUSED' })
})
