// Chooses between the two ZooKeeper clients, and loads only the chosen one. The reasons are in
// docs/design/decisions.md#two-zookeeper-clients.
import { isMainThread } from 'node:worker_threads'
import { ClusterError, messageOf } from '@backpack/protocol'
import { manualPage } from '@backpack/system'
import type { StartClient } from './client.js'

const variable = 'BACKPACK_ZOOKEEPER_CLIENT'

export interface ClientChoice {
  readonly name: 'native' | 'javascript'
  /** Why this one, as a clause for logs and `doctor`. */
  readonly reason: string
  readonly start: StartClient
}

/**
 * The npm package `zookeeper` if it loads, otherwise the JavaScript client. BACKPACK_ZOOKEEPER_CLIENT overrides that. Throws
 * INVALID_OPTIONS for an unknown value, and CLIENT_MISSING if the value is `native` and that client cannot be used.
 */
export async function chooseZooKeeperClient({
  isMember = false,
  hasSecret = false,
} = {}): Promise<ClientChoice> {
  const wanted = process.env[variable] || 'auto'
  const forced = `${variable} is ${wanted}`
  if (wanted === 'javascript') return chooseJavaScript(forced)
  if (wanted !== 'native' && wanted !== 'auto') {
    const problem = `${variable} must be auto, native or javascript, not ${JSON.stringify(wanted)}`
    throw new ClusterError('INVALID_OPTIONS', problem, { problems: [problem] })
  }
  // The child processes of a member would inherit the native client's socket, and closing it blocks the stores while ZooKeeper hangs.
  if (isMember && wanted === 'auto') return chooseJavaScript('this machine runs backpack start')
  // The native client cannot create a node with an ACL, so every new node would be open for a moment.
  if (hasSecret && wanted === 'auto') return chooseJavaScript('the cluster has a secret')
  const native = await tryNative()
  if ('start' in native) {
    const reason = wanted === 'native' ? forced : 'the npm package zookeeper loads'
    return { name: 'native', reason, start: native.start }
  }
  if (wanted === 'auto') return chooseJavaScript(native.problem)
  const message = `${forced}, but ${native.problem}. Without that variable, the built-in JavaScript client is used`
  throw new ClusterError('CLIENT_MISSING', message, { cause: native.cause })
}

async function tryNative(): Promise<{ start: StartClient } | { problem: string; cause?: unknown }> {
  if (!isMainThread) return { problem: 'the npm package zookeeper crashes in worker threads' }
  const { loadNativeClient } = await import('./native-client.js')
  try {
    return { start: await loadNativeClient() }
  } catch (cause) {
    return { problem: explainLoadError(cause), cause }
  }
}

async function chooseJavaScript(reason: string): Promise<ClientChoice> {
  const { JavaScriptZooKeeperClient } = await import('./javascript-client.js')
  return {
    name: 'javascript',
    reason,
    start: (options, events) => new JavaScriptZooKeeperClient(options, events),
  }
}

/** Why the import of `zookeeper` failed, and what to do. Neither Node nor node-gyp-build has a code for each cause. */
export function explainLoadError(error: unknown): string {
  const text = messageOf(error)
  // Package managers remove an optional package whose build fails, and leave no record of it.
  const state =
    error instanceof Error && 'code' in error && error.code === 'ERR_MODULE_NOT_FOUND'
      ? 'is not installed'
      : text.startsWith('No native build was found')
        ? 'is not built'
        : /did not self-register|NODE_MODULE_VERSION|undefined symbol: _ZN(?:2v8|4node)/.test(text)
          ? 'was built for another version of Node'
          : `does not load: ${text.split('\n')[0]}`
  return `the npm package zookeeper ${state} (${manualPage('appendix/packages.md')} says how to build it)`
}
