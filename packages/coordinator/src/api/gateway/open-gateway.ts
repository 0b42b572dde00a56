// Connects a gateway with its coordinator: the gateway's requests run through the same code as those of the plain API. Only
// coordinators with a gateway import this file, because the gateway's modules take a while to load.
import type { GatewayBody, GatewayCoordinator, GatewayUpload } from './gateway-context.js'
import { type GatewayListening, startGateway } from './start-gateway.js'
import { LiveConfig } from './config/live-config.js'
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
  context: CoordinatorContext,
  settings: GatewaySettings,
  configFile: string,
): Promise<GatewayListening> {
  const liveConfig = await LiveConfig.open(configFile, { log: context.log })
  const forget = async () => {
    if (settings.liveConfig === liveConfig) settings.liveConfig = undefined
    await liveConfig.close()
  }
  try {
    if (settings.liveConfig !== undefined)
      throw new ClusterError('INVALID_OPTIONS', 'This coordinator has a gateway already')
    settings.liveConfig = liveConfig
    const listening = await startGateway(coordinatorOf(context), liveConfig)
    return { ...listening, drain: () => listening.drain().then(forget) }
  } catch (error) {
    await forget()
    throw error
  }
}

function coordinatorOf(context: CoordinatorContext): GatewayCoordinator {
  const { watch, nodes, reads, health, nodeStats, limits, log, isUp, random } = context
  return {
    put: (upload) => put(context, upload),
    delete: async (blob) => {
      const receipt = await handleDelete(context, blob)
      return receipt.outcome === 'deleted' ? receipt.version : undefined
    },
    readFromNodes: (blob, attempt) => readFromNodes(context, blob, attempt),
    reads,
    headAt: (node, path) => queryNode(health, node, () => nodes.head(node, path)),
    noteMissing: (found) => context.readRepair.note(found),
    statsAt: (node) => {
      const signal = AbortSignal.timeout(limits.statsAnswerMs)
      return queryNode(health, node, () => nodes.getJson(node, '/-/stats', signal))
    },
    statsAskedAtMs: () => nodeStats.askedAtMs,
    isUp,
    receive: (body) => receive(context, body),
    snapshot: () => watch.snapshot,
    limits,
    log,
    random,
    version: packageVersion(),
  }
}

/** The body is read when handlePut() has admitted the upload. */
function put(
  context: CoordinatorContext,
  { request, sizeBytes, sender, beforeBody, copies = context.copies, ...upload }: GatewayUpload,
): Promise<PutReceipt> {
  return handlePut(context, {
    ...upload,
    client: sender.client,
    copies,
    announcedBytes: sizeBytes,
    receive: (onArriving) => {
      beforeBody()
      return context.receiver.receiveRequest(request, sizeBytes, { ...sender, mayBeEmpty: true, onArriving })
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
