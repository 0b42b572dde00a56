// The photo routes of the plain API. Plain node:http serves them, because here the CPU time per request matters.
import type { IncomingMessage, ServerResponse } from 'node:http'
import { checkPlainAccess } from '../auth/plain-access.js'
import { addressOfTarget, refuseConditions, versionHeader } from '@backpack/protocol'
import { handleDelete } from '../../core/delete/handle-delete.js'
import type { CoordinatorContext } from '../../core/context.js'
import { sendCode } from '../common/responses.js'
import { serveBlob } from './serve-blob.js'
import { servePut } from './serve-put.js'

export async function servePhoto(
  context: CoordinatorContext,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  switch (request.method) {
    case 'PUT':
      return servePut(context, request, response)
    case 'GET':
    case 'HEAD':
      return serveBlob(context, request, response)
    case 'DELETE':
      return serveDelete(context, request, response)
    default:
      response.setHeader('Allow', 'GET, HEAD, PUT, DELETE')
      sendCode(response, 'METHOD_NOT_ALLOWED', 'This method is not served')
  }
}

async function serveDelete(
  context: CoordinatorContext,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  refuseConditions(request.headers)
  const address = addressOfTarget(request.url ?? '')
  const access = context.watch.snapshot.shards.get(address.shardId)?.access ?? 'open'
  checkPlainAccess(access, request, 'write')
  const receipt = await handleDelete(context, address)
  if (receipt.outcome === 'missing') {
    sendCode(response, 'NOT_FOUND', 'There is no blob of this name')
    return
  }
  response.writeHead(204, { [versionHeader]: receipt.version })
  response.end()
}
