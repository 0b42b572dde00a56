// Sends signed requests. The secret key never leaves the browser, and is kept only until its tab is closed.
import { bytesToHex, randomBytes } from '@noble/hashes/utils.js'
import { type Credentials, presignedTarget, type Query, signedHeaders, targetOf } from './signing.js'

export class RequestError extends Error {
  /** 0 if there was no response. */
  readonly status: number
  readonly code: string
  /** Whether it is the outcome of an earlier change, and not a refusal of the request that has asked for that. */
  readonly recalled: boolean | undefined

  constructor(status: number, code: string, message: string, recalled?: boolean) {
    super(message)
    this.status = status
    this.code = code
    this.recalled = recalled
  }

  /** There was no response, or only that of a proxy. */
  get isLost(): boolean {
    return this.status === 0 || (this.status >= 500 && this.code === '')
  }
}

export interface Sent {
  /** Instead of those of the user who is signed in. */
  readonly credentials?: Credentials
  readonly query?: Query
  readonly body?: string | Blob
  /** Only for those that begin with `x-backpack-`. */
  readonly headers?: Readonly<Record<string, string>>
  readonly signal?: AbortSignal | undefined
  /** How long the request may make no progress. */
  readonly timeoutMs?: number
  readonly onProgress?: (sentBytes: number) => void
}

const storageKey = 'backpack-key'
const defaultTimeoutMs = 60_000
/** For work on a whole selection. */
export const longTimeoutMs = 16 * 60_000
/** The server ends a search or a rewind much sooner if it makes no progress. */
const searchTimeoutMs = 24 * 3_600_000
const turnMsMax = 60_000
/** The pauses before the console asks for the outcome of a change whose response was lost. */
const recallAfterMs = [0, 1_000, 4_000]
/** Any other POST is a change. */
const readingRoutes = /^(?:trash|versions|preview|latest|rewind-time|.*-plan)$/
const unknownOutcome = 'The response was lost, so it is unknown what the request has changed'

let credentials = JSON.parse(sessionStorage.getItem(storageKey) ?? 'null') as Credentials | null
/** Signatures use the server's time, so that they work whatever the browser's clock says. */
let clockOffsetMs = 0

/** What the user has entered in a SetupCodeField. */
export const setupCode = { value: '' }

export function serverTimeMs(): number {
  return Date.now() + clockOffsetMs
}

/** Undefined if nobody is signed in. */
export function signedInKey(): string | undefined {
  return credentials?.accessKey
}

export function setCredentials(given: Credentials | null): void {
  credentials = given
  sessionStorage.setItem(storageKey, JSON.stringify(given))
}

/** For images and links, which cannot have headers. Without a key it has no signature. */
export function linkTo(path: string, query: Query, seconds: number, method = 'GET'): string {
  const request = { method, host: location.host, path, query, nowMs: serverTimeMs() }
  const target = credentials === null ? targetOf(path, query) : presignedTarget(credentials, request, seconds)
  return location.origin + target
}

/** Rejects with a RequestError unless the status is 2xx. */
export async function send(method: string, path: string, sent: Sent = {}): Promise<XMLHttpRequest> {
  let response = await exchange(method, path, sent)
  const isSkewed = response.status === 403 && errorOf(response).code === 'RequestTimeTooSkewed'
  // The server tolerates 15 minutes, but a short link would have expired. No cache has the routes of the console.
  if (isSkewed || path.startsWith(location.pathname))
    clockOffsetMs = Date.parse(response.getResponseHeader('date') ?? '') - Date.now() || clockOffsetMs
  if (isSkewed) response = await exchange(method, path, sent)
  if (response.status >= 200 && response.status <= 299) return response
  const error = errorOf(response)
  throw error.isLost && ['PUT', 'DELETE'].includes(method)
    ? new RequestError(error.status, '', unknownOutcome)
    : error
}

/** `route` is below the path of the page, which a proxy may have changed. */
export async function getJson<Result>(route: string, sent: Sent = {}): Promise<Result> {
  return JSON.parse((await send('GET', `${location.pathname}/${route}`, sent)).responseText) as Result
}

/** If the response to a change is lost, this asks the server for it. Rejects with the code OutcomeUnknown if that fails too. */
export async function postJson<Result>(route: string, value: object, sent: Sent = {}): Promise<Result> {
  async function post(headers: Record<string, string>): Promise<Result> {
    const response = await send('POST', `${location.pathname}/${route}`, {
      ...sent,
      headers,
      body: JSON.stringify(value),
    })
    return JSON.parse(response.responseText) as Result
  }
  if (readingRoutes.test(route)) return post({})
  const change = { 'x-backpack-change': bytesToHex(randomBytes(16)) }
  for (const [attempt, afterMs] of [undefined, ...recallAfterMs].entries()) {
    if (afterMs !== undefined) await pause(afterMs)
    try {
      return await post(attempt === 0 ? change : { ...change, 'x-backpack-recall': 'true' })
    } catch (error) {
      if (!(error instanceof RequestError)) throw error
      if (error.isLost) continue
      if (attempt === 0 || (error.status < 500 && error.recalled === true)) throw error
      // The refusal of a proxy has no code, and may end.
      if (error.code !== '') break
    }
  }
  throw new RequestError(0, 'OutcomeUnknown', unknownOutcome)
}

/** For the routes that search the history of a bucket. It has one search at a time, so this waits for its turn. */
export async function postSearch<Result>(
  route: string,
  bucket: string,
  value: object,
  signal?: AbortSignal,
): Promise<Result> {
  const untilMs = performance.now() + turnMsMax
  while (true) {
    try {
      return await postJson<Result>(route, value, { query: { bucket }, signal, timeoutMs: searchTimeoutMs })
    } catch (error) {
      if (!(error instanceof RequestError && error.code === 'SlowDown') || performance.now() > untilMs)
        throw error
      await pause(250 + 500 * Math.random())
    }
  }
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}

/** Only XMLHttpRequest reports the progress of an upload. */
function exchange(method: string, path: string, sent: Sent): Promise<XMLHttpRequest> {
  const { query = {}, body = '', signal, timeoutMs = defaultTimeoutMs, onProgress } = sent
  const request = new XMLHttpRequest()
  request.open(method, location.origin + targetOf(path, query))
  // An upload would store this header with its object.
  if (method === 'GET' || method === 'HEAD') request.setRequestHeader('cache-control', 'no-cache')
  for (const [name, value] of Object.entries(sent.headers ?? {})) request.setRequestHeader(name, value)
  const signer = sent.credentials ?? credentials
  if (signer === null && method === 'POST' && setupCode.value !== '')
    request.setRequestHeader('x-backpack-setup-code', setupCode.value)
  if (signer !== null) {
    const signed = { method, host: location.host, path, query, nowMs: serverTimeMs(), headers: sent.headers }
    const headers = signedHeaders(signer, signed, typeof body === 'string' ? body : undefined)
    for (const [name, value] of Object.entries(headers)) request.setRequestHeader(name, value)
  }
  return new Promise((resolve) => {
    const abort = () => request.abort()
    let timer = setTimeout(abort, timeoutMs)
    request.upload.onprogress = ({ loaded }) => {
      clearTimeout(timer)
      timer = setTimeout(abort, timeoutMs)
      onProgress?.(loaded)
    }
    request.onloadend = () => {
      clearTimeout(timer)
      signal?.removeEventListener('abort', abort)
      resolve(request)
    }
    signal?.addEventListener('abort', abort)
    request.send(body === '' ? null : body)
    if (signal?.aborted === true) abort()
  })
}

/** S3 reports errors as XML, and the other routes as JSON. A response to HEAD has neither. */
function errorOf(response: XMLHttpRequest): RequestError {
  const { status, responseText } = response
  if (status === 0) return new RequestError(0, '', 'The server is unreachable')
  const type = responseText === '' ? '' : response.getResponseHeader('content-type')
  const xml = type?.includes('xml') === true ? response.responseXML : null
  const { code, error, recalled } =
    type?.includes('json') === true
      ? (JSON.parse(responseText) as { code?: string; error?: string; recalled?: boolean })
      : { code: xml?.querySelector('Code')?.textContent, error: xml?.querySelector('Message')?.textContent }
  return new RequestError(status, code ?? '', error ?? `The server responded with status ${status}`, recalled)
}
