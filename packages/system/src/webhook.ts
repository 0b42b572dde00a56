// Sends a request to a URL that the operator has chosen. Such a URL is a secret, so no error of this file contains any part of it.
import type { Secret } from '@backpack/protocol'
import { anySignal } from './any-signal.js'

export const webhookUrlRule = 'a URL that begins with http:// or https://'

const requestMsMax = 10_000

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
  /** Makes the request a POST. */
  readonly json?: object | undefined
  readonly signal?: AbortSignal | undefined
}

export function isWebhookUrl(text: string): boolean {
  return /^https?:\/\/[^\s/]\S*$/i.test(text) && URL.canParse(text)
}

/**
 * Resolves when the receiver has responded with 2xx. A user and password in the URL are sent as HTTP Basic authentication. Redirects are
 * not followed. Throws WebhookError, and the reason of the signal.
 */
export async function sendWebhook(url: Secret, { json, signal }: WebhookRequest = {}): Promise<void> {
  const timeout = AbortSignal.timeout(requestMsMax)
  let status: number
  try {
    status = await exchange(new URL(url.reveal()), json, anySignal(signal ? [signal, timeout] : [timeout]))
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

async function exchange(url: URL, json: object | undefined, signal: AbortSignal): Promise<number> {
  const { request } = await (url.protocol === 'https:' ? import('node:https') : import('node:http'))
  const body = json === undefined ? undefined : JSON.stringify(json)
  const headers = {
    'User-Agent': 'Backpack',
    ...(body !== undefined && { 'Content-Type': 'application/json' }),
  }
  return new Promise((resolve, reject) => {
    const sent = request(url, { method: body === undefined ? 'GET' : 'POST', headers, agent: false, signal })
    sent.on('error', reject)
    sent.once('response', (response) => {
      resolve(response.statusCode ?? 0)
      response.destroy()
    })
    sent.end(body)
  })
}
