// Connects a gateway with its coordinator: whatever the gateway asks for is done by the same flows as for the plain API.
// Only coordinators with a gateway import this file, because the gateway's modules take a while to load.
import {
  type GatewayBody,
  type GatewayCoordinator,
  type GatewayListening,
  type GatewayUpload,
  LiveConfig,
  startGateway,
} from '@backpack/gateway'
import { ClusterError } from '@backpack/protocol'
import { buffer } from 'node:stream/consumers'
import { handleDelete } from '../../core/delete/handle-delete.js'
import type { GatewaySettings } from './gateway-settings.js'
import { queryNode } from '../../core/nodes/query-node.js'
import { packageVersion } from '../../package-version.js'
import type { CoordinatorContext } from '../../core/context.js'
import { readFromNodes } from '../../core/read/read-from-nodes.js'
import { handlePut, type PutReceipt } from '../../core/upload/handle-put.js'

/** Like startGateway(), and follows the configuration file until the gateway is drained. Throws INVALID_OPTIONS. */
export async function openGateway(
  parts: CoordinatorContext,
  settings: GatewaySettings,
  configFile: string,
): Promise<GatewayListening> {
  const liveConfig = await LiveConfig.open(configFile, { log: parts.log })
  const forget = async () => {
    if (settings.liveConfig === liveConfig) settings.liveConfig = undefined
    await liveConfig.close()
  }
  try {
    if (settings.liveConfig !== undefined)
      throw new ClusterError('INVALID_OPTIONS', 'This coordinator has a gateway already')
    settings.liveConfig = liveConfig
    const listening = await startGateway(coordinatorOf(parts), liveConfig)
    return { ...listening, drain: () => listening.drain().then(forget) }
  } catch (error) {
    await forget()
    throw error
  }
}

function coordinatorOf(parts: CoordinatorContext): GatewayCoordinator {
  const { watch, nodes, reads, health, nodeStats, limits, log, isUp, random } = parts
  return {
    put: (upload) => put(parts, upload),
    delete: async (blob) => {
      const receipt = await handleDelete(parts, blob)
      return receipt.outcome === 'deleted' ? receipt.version : undefined
    },
    readFromNodes: (blob, attempt) => readFromNodes(parts, blob, attempt),
    reads,
    headAt: (node, path) => queryNode(health, node, () => nodes.head(node, path)),
    noteMissing: (found) => parts.readRepair.note(found),
    statsAt: (node) => {
      const signal = AbortSignal.timeout(limits.statsAnswerMs)
      return queryNode(health, node, () => nodes.getJson(node, '/-/stats', signal))
    },
    statsAskedAtMs: () => nodeStats.askedAtMs,
    isUp,
    receive: (body) => receive(parts, body),
    snapshot: () => watch.snapshot,
    limits,
    log,
    random,
    version: packageVersion(),
  }
}

/** The body is read when handlePut() has admitted the upload. */
function put(
  parts: CoordinatorContext,
  { request, sizeBytes, sender, beforeBody, copies = parts.copies, ...upload }: GatewayUpload,
): Promise<PutReceipt> {
  return handlePut(parts, {
    ...upload,
    client: sender.client,
    copies,
    announcedBytes: sizeBytes,
    receive: (onArriving) => {
      beforeBody()
      return parts.receiver.receiveRequest(request, sizeBytes, { ...sender, mayBeEmpty: true, onArriving })
    },
  })
}

async function receive(
  { receiver }: CoordinatorContext,
  { request, sizeBytes, sender }: GatewayBody,
): Promise<Buffer> {
  const received = await receiver.receiveRequest(request, sizeBytes, sender)
  try {
    const { body } = received
    return Buffer.isBuffer(body) ? body : await buffer(body())
  } finally {
    received.release()
  }
}
