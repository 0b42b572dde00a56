// Sends a request to a URL that the operator has chosen. Such a URL is a secret, so no error of this file contains it.
import type { Secret } from '@backpack/protocol'
import { escapeControls } from '@backpack/system'
import { unescape } from 'node:querystring'
import type { Dispatcher } from 'undici'
import { WebhookConnections } from './webhook-connections.js'
import { WebhookError } from './webhook-error.js'

export const webhookMsMax = 30_000
/** The status is the receiver's decision, so the body gets little time. */
const bodyMsMax = 2_000
const responseBytesMax = 64 * 1024
const quoteLengthMax = 200
const retryAfterMsMax = 240_000
/** Shorter segments of a path are words such as `message`, which an explanation may need. */
const secretSegmentLengthMin = 8
const secretValueLengthMin = 4

export interface WebhookRequest {
  /** Makes the request a POST. Text is sent as it is. */
  readonly json?: object | string | undefined
  readonly headers?: Readonly<Record<string, string>> | undefined
  /** The value of the header. It takes the place of a user and password in the URL. */
  readonly authorization?: Secret | undefined
  /** Default: a connection for this request alone. */
  readonly connections?: WebhookConnections | undefined
  readonly signal?: AbortSignal | undefined
}

interface Response {
  readonly status: number
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  readonly chunks: Buffer[]
}

/**
 * Resolves with the beginning of the body when the receiver has responded with 2xx. A user and password in the URL are sent as HTTP Basic
 * authentication. Redirects are not followed. Throws WebhookError, and the reason of the signal.
 */
export async function sendWebhook(secret: Secret, request: WebhookRequest = {}): Promise<string> {
  const { json, signal, connections = new WebhookConnections() } = request
  signal?.throwIfAborted()
  const url = new URL(secret.reveal())
  const body = typeof json === 'object' ? JSON.stringify(json) : json
  const credentials =
    url.username + url.password && Buffer.from(unescape(`${url.username}:${url.password}`)).toString('base64')
  const authorization = request.authorization?.reveal() ?? (credentials && `Basic ${credentials}`)
  const headers = {
    'User-Agent': 'Backpack',
    ...(body !== undefined && { 'Content-Type': 'application/json' }),
    ...(authorization !== '' && { Authorization: authorization }),
    ...request.headers,
  }
  const options = {
    origin: url.origin,
    path: url.pathname + url.search,
    method: body === undefined ? 'GET' : 'POST',
    headers,
    body: body ?? null,
  }
  const response = await exchange(connections.routeTo(url), options, signal).finally(() => {
    if (request.connections === undefined) connections.close()
  })
  const { status } = response
  const text = Buffer.concat(response.chunks).toString()
  if (status >= 200 && status < 300) return text
  const redirect = status >= 300 && status < 400 ? ', and redirects are not followed' : ''
  const quote = quoteOf(text, [...secretsOf(url, authorization), ...Object.values(request.headers ?? {})])
  const message = `The receiver responded with status ${status}${redirect}${quote && `: "${quote}"`}`
  throw new WebhookError(`HTTP_${status}`, message, retryAfterMsIn(response))
}

function exchange(
  routing: ReturnType<WebhookConnections['routeTo']>,
  options: Dispatcher.DispatchOptions,
  signal: AbortSignal | undefined,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    let response: Response | undefined
    let receivedBytes = 0
    let isOver = false
    let abort: (() => void) | undefined
    const end = (error?: Error) => {
      if (isOver) return
      isOver = true
      clearTimeout(timer)
      signal?.removeEventListener('abort', onAbort)
      if (response !== undefined) resolve(response)
      else if (error !== undefined) reject(error)
      abort?.()
    }
    const onAbort = () => end(signal?.reason as Error)
    const onTimeout = () =>
      end(new WebhookError('ETIMEDOUT', `The receiver did not respond within ${webhookMsMax / 1_000} s`))
    let timer = setTimeout(onTimeout, webhookMsMax)
    signal?.addEventListener('abort', onAbort)
    const handlerOf = (variable: string | undefined): Dispatcher.DispatchHandler => ({
      onRequestStart(controller) {
        abort = () => controller.abort(new Error('The exchange has ended'))
        if (isOver) abort()
      },
      onResponseStart(_controller, status, headers) {
        if (status < 200) return
        response = { status, headers, chunks: [] }
        clearTimeout(timer)
        timer = setTimeout(end, bodyMsMax)
      },
      onResponseData(_controller, chunk) {
        response?.chunks.push(chunk)
        receivedBytes += chunk.length
        if (receivedBytes > responseBytesMax) end()
      },
      onResponseEnd() {
        abort = undefined
        end()
      },
      onResponseError: (_controller, error) => end(unreachable(error, variable)),
    })
    routing
      .then(({ dispatcher, variable }) => isOver || dispatcher.dispatch(options, handlerOf(variable)))
      .catch(end)
  })
}

function unreachable(
  { code: given = 'EPROTO' }: NodeJS.ErrnoException,
  variable: string | undefined,
): WebhookError {
  const code = { UND_ERR_SOCKET: 'ECONNRESET', UND_ERR_CONNECT_TIMEOUT: 'ETIMEDOUT' }[given] ?? given
  const proxy =
    variable === undefined ? '' : `. Requests go through ${variable}, unless NO_PROXY lists the host`
  return new WebhookError(code, `The receiver is unreachable (${code})${proxy}`)
}

/** Error pages often repeat the request. */
function secretsOf({ hostname, username, password, pathname, search }: URL, authorization: string): string[] {
  const segments = pathname.split('/').filter(({ length }) => length >= secretSegmentLengthMin)
  const values = search
    .slice(1)
    .split('&')
    .map((pair) => pair.slice(pair.indexOf('=') + 1))
    .concat(authorization.slice(authorization.indexOf(' ') + 1))
  // A receiver may escape the signs of a token in its own way.
  const pieces = [password, ...values].flatMap((text) => unescape(text).split(/[+/=]/))
  return [hostname, ...pieces, username, password, pathname, ...segments, ...values].flatMap((text) => [
    text,
    unescape(text),
    encodeURIComponent(text),
  ])
}

function quoteOf(body: string, secrets: readonly string[]): string {
  const longestFirst = secrets
    .filter(({ length }) => length >= secretValueLengthMin)
    .sort((one, other) => other.length - one.length)
  const text = longestFirst
    .reduce((rest, secret) => rest.replaceAll(secret, '…'), body)
    .replace(/<[^<>]*>/g, ' ')
    .replace(/\s+/g, ' ')
    .trim()
  return escapeControls(
    text.length > quoteLengthMax ? `${text.slice(0, quoteLengthMax).toWellFormed()}…` : text,
  )
}

/** RFC 9110, section 10.2.3. A date counts from the receiver's own clock. */
function retryAfterMsIn({ headers }: Response): number {
  const valueOf = (name: string) => [headers[name]].flat()[0] ?? ''
  const text = valueOf('retry-after').trim()
  const ms = /^[\d.]+$/.test(text)
    ? Number(text) * 1_000
    : Date.parse(text) - (Date.parse(valueOf('date')) || Date.now())
  return ms > 0 ? Math.min(ms, retryAfterMsMax) : 0
}
