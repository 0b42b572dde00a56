// PUT /name: passes the request to handlePut() and responds with its receipt.
import {
  announcedBytes,
  copiesHeader,
  copiesWanted,
  metadataOfUpload,
  nameOfTarget,
  reasonFields,
  recordChoice,
  refuseConditions,
  shardHeader,
  versionHeader,
} from '@backpack/protocol'
import { clientOfAddress, expectsContinue } from '@backpack/http-server'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { checkPlainAccess, mayWritePlainly } from '../auth/plain-access.js'
import { handlePut, type PutReceipt } from '../../core/upload/handle-put.js'
import type { ChoiceExplanation } from '../../core/placement/explain-choice.js'
import { asIn2013 } from '../../core/placement/placement-errors.js'
import type { CoordinatorContext } from '../../core/context.js'
import { type JsonResponse, sendJson, sendThrown } from '../common/responses.js'

export async function servePut(
  context: CoordinatorContext,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { headers } = request
  const name = nameOfTarget(request.url ?? '')
  refuseConditions(headers)
  const shardId = headers['x-backpack-shard'] as string | undefined
  const wanted = shardId === undefined ? undefined : context.watch.snapshot.shards.get(shardId)
  if (wanted !== undefined) checkPlainAccess(wanted.access, request, 'write')
  const sizeBytes = announcedBytes(headers)
  const copies = copiesWanted(headers) ?? context.copies
  const details = metadataOfUpload(headers)
  const choice = recordChoice<ChoiceExplanation>(headers)
  const client = clientOfAddress(request.socket.remoteAddress)
  let receipt: PutReceipt
  try {
    receipt = await handlePut(context, {
      name,
      client,
      receive: (onArriving) => {
        // The client may send its body only after everything else was accepted (RFC 9110, 10.1.1).
        if (expectsContinue(request)) response.writeContinue()
        return context.receiver.receiveRequest(request, sizeBytes, { client, onArriving })
      },
      announcedBytes: sizeBytes,
      contentType: headers['content-type'],
      details,
      shardId,
      mayUse: mayWritePlainly(request),
      copies,
      onChoice: choice.onChoice,
    })
  } catch (thrown) {
    const error = asIn2013(thrown)
    sendThrown(response, error, context.log, { ...reasonFields(error), ...choice.fields() })
    return
  }
  const { value, headers: receiptHeaders } = responseOf(receipt)
  sendJson(response, 200, { ...value, ...choice.fields() }, receiptHeaders)
}

/** The response to an upload that was accepted. */
export function responseOf({ shardId, version, etag, copies, image }: PutReceipt) {
  const headers = {
    [shardHeader]: shardId,
    [versionHeader]: version,
    ETag: etag,
    [copiesHeader]: String(copies),
  }
  return { status: 200, value: { shard_id: shardId, image }, headers } satisfies JsonResponse
}
