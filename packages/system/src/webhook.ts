// Sends a request to a URL that the operator has chosen. Such a URL is a secret, so no error of this file contains any part of it.
import type { Secret } from '@backpack/protocol'
import type { Agent } from 'node:http'
import { anySignal } from './any-signal.js'

export const webhookUrlRule = 'a URL that begins with http:// or https://'

const requestMsMax = 10_000
/** Shorter than the time after which common servers close a connection, so that no request meets one that is closing. */
const idleMsMax = 1_500
const responseBytesMax = 64 * 1024

export class WebhookError extends Error {
  override readonly name = 'WebhookError'
  /** Such as `ECONNREFUSED`, `ETIMEDOUT` or `HTTP_404`. */
  readonly code: string

  constructor(code: string, message: string) {
    super(message)
    this.code = code
  }
}

export interface WebhookRequest {
  /** Makes the request a POST. Text is sent as it is. */
  readonly json?: object | string | undefined
  readonly headers?: Readonly<Record<string, string>> | undefined
  /** Default: a connection for this request alone. */
  readonly connections?: WebhookConnections | undefined
  readonly signal?: AbortSignal | undefined
}

/** Keeps connections open between requests. */
export class WebhookConnections {
  readonly #agents = new Map<typeof Agent, Agent>()

  agentOf(kind: typeof Agent): Agent {
    const agent = this.#agents.get(kind) ?? new kind({ keepAlive: true, timeout: idleMsMax })
    this.#agents.set(kind, agent)
    return agent
  }

  close(): void {
    for (const agent of this.#agents.values()) agent.destroy()
  }
}

export function isWebhookUrl(text: string): boolean {
  return /^https?:\/\/[^\s/]\S*$/i.test(text) && URL.canParse(text)
}

/**
 * Resolves when the receiver has responded with 2xx. A user and password in the URL are sent as HTTP Basic authentication. Redirects are
 * not followed. Throws WebhookError, and the reason of the signal.
 */
export async function sendWebhook(url: Secret, request: WebhookRequest = {}): Promise<void> {
  const { signal } = request
  const timeout = AbortSignal.timeout(requestMsMax)
  let status: number
  try {
    status = await exchange(new URL(url.reveal()), request, signal ? anySignal([signal, timeout]) : timeout)
  } catch (error) {
    signal?.throwIfAborted()
    if (timeout.aborted)
      throw new WebhookError('ETIMEDOUT', `The receiver did not respond within ${requestMsMax / 1_000} s`)
    const { code = 'EINVAL' } = error as NodeJS.ErrnoException
    throw new WebhookError(code, `The receiver is unreachable (${code})`)
  }
  if (status >= 200 && status < 300) return
  const redirect = status >= 300 && status < 400 ? ', and redirects are not followed' : ''
  throw new WebhookError(`HTTP_${status}`, `The receiver responded with status ${status}${redirect}`)
}

async function exchange(
  url: URL,
  { json, connections, ...given }: WebhookRequest,
  signal: AbortSignal,
): Promise<number> {
  const { request, Agent } = await (url.protocol === 'https:' ? import('node:https') : import('node:http'))
  const body = typeof json === 'object' ? JSON.stringify(json) : json
  const agent = connections?.agentOf(Agent) ?? false
  const headers = {
    'User-Agent': 'Backpack',
    ...(body !== undefined && { 'Content-Type': 'application/json' }),
    ...given.headers,
  }
  return new Promise((resolve, reject) => {
    const sent = request(url, { method: body === undefined ? 'GET' : 'POST', headers, agent, signal })
    let status: number | undefined
    // The status is the receiver's decision, whatever becomes of the body.
    sent.on('error', (error) => (status === undefined ? reject(error) : resolve(status)))
    // Without this listener, Node closes the connection and reports nothing.
    sent.once('upgrade', (response, socket) => {
      socket.destroy()
      resolve(response.statusCode ?? 0)
    })
    sent.once('response', (response) => {
      status = response.statusCode
      response.on('error', () => undefined)
      response.once('close', () => resolve(response.statusCode ?? 0))
      if (agent === false) return void response.destroy()
      // The connection can be reused only after the whole response.
      let receivedBytes = 0
      response.on('data', (chunk: Buffer) => {
        receivedBytes += chunk.length
        if (receivedBytes > responseBytesMax) response.destroy()
      })
    })
    sent.end(body)
  })
}
