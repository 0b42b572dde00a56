// Asks the stores whether a secret is that of their cluster.
import { isClusterError, type Secret } from '@backpack/protocol'
import type { StoreNode } from './node-client.js'

const timeoutMs = 2_000

/** Whether a store has proved that it has the secret. Throws the error of a store that rejects it. */
export async function isSecretAccepted(nodes: readonly StoreNode[], secret: Secret): Promise<boolean> {
  const { HttpNodeClient } = await import('./http-node-client.js')
  await using client = new HttpNodeClient({ clusterSecret: secret })
  const identify = (node: StoreNode) =>
    client.identify(node, AbortSignal.timeout(timeoutMs)).catch((error: unknown) => {
      if (isClusterError(error) && error.details['code'] === 'SIGNATURE_INVALID') throw error
    })
  return (await Promise.all(nodes.map(identify))).some((uuid) => uuid !== undefined)
}
