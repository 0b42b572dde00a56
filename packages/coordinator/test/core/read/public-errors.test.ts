// No listener tells its clients where stores, ZooKeeper or files are.
import { gatewayErrorResponseOf } from '../../../src/api/gateway/gateway-responses.js'
import { ClusterError } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { imageErrorResponse } from '../../../src/api/images/serve/handle-image-request.js'
import type { ApiRequest } from '../../../src/api/common/messages.js'
import { asApiError } from '../../../src/api/common/api-error.js'
import { smallS3 } from '../../api/s3/small-s3.js'

const internal = 'http://store.internal:10004 /var/lib/backpack'

test.each([
  'TREE_AWAY',
  'TREE_DAMAGED',
  'CLIENT_MISSING',
  'MODEL_INVALID',
  'EDIT_LOCKED',
  'NODE_AWAY',
  'NODE_REFUSED',
  'COPY_DAMAGED',
  'SPOOL_FAILED',
  'IMAGE_FAILED',
  'NOT_CONFIGURED',
] as const)('S3, the image server and the gateway replace the message of %s', (code) => {
  const error = new ClusterError(code, internal, { nodeId: '4' })
  const request = { target: '/photos/a', headers: new Map() } as unknown as ApiRequest
  const shown = [
    asApiError(error).message,
    imageErrorResponse(error, request).body,
    gatewayErrorResponseOf(error).error,
  ]
  for (const text of shown) expect((text as Buffer | string).toString()).not.toMatch(/store\.internal|\/var/)
})

test('the holder of a link learns why a store refuses, and only the log names the store', async () => {
  const lines: string[] = []
  const note = ({ err }: { err?: Error }) => void lines.push(String(err?.message))
  const { ask } = await smallS3({ options: { log: { info: note, warn: note, error: note } } })
  const headers = { 'content-type': `image/${'x'.repeat(300)}` }
  const { outcome, text } = await ask('PUT /photos/a', { headers, body: 'photo', expiresIn: 60 })
  expect(outcome).toBe('400 InvalidRequest')
  expect(text).toContain('at most 255')
  expect(text).not.toContain('127.0.0.1')
  expect(lines.join()).toContain('11 (http://127.0.0.1:')
})

test('a full cluster does not reveal its capacity to S3 clients', async () => {
  const { ask } = await smallS3({ capacityBytes: 4_321 })
  const { outcome, text } = await ask('PUT /photos/a', { body: Buffer.alloc(5_000), expiresIn: 60 })
  expect(outcome).toBe('507 InsufficientStorage')
  expect(text).not.toContain('capacity')
})
