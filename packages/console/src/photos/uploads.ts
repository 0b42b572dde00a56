// The queue of uploads. It outlives the view in which they were added.
import { sha256 } from '@noble/hashes/sha2.js'
import { notify, shownMs } from '../components/notices.js'
import { countOf, formatNumber, messageOf } from '../format.js'
import { retryAfterMs, warnOfLeaving } from '../hooks.js'
import { checkKeyLength, headObject, isPublic } from '../server/objects.js'
import { linkTo, longTimeoutMs, pause, RequestError, send, type Sent } from '../server/requests.js'
import { pathOf } from '../server/signing.js'
import { announceChange } from '../server/object-changes.js'

export interface NewUpload {
  readonly bucket: string
  readonly key: string
  /** Missing if the browser cannot open it. `error` then says why. */
  readonly file?: File
  error?: string
}

export interface Upload extends NewUpload {
  state: 'waiting' | 'sending' | 'done' | 'exists' | 'failed'
  sentBytes: number
  /** The ETag of the object that was found under its name. Only that one is replaced, and only on request. */
  found?: string | undefined
  /** Whether that object is public. Its replacement keeps the ACL. */
  isFoundPublic?: boolean
  mayReplace?: boolean
  /** Whether a request may have stored it, although it has failed. */
  wasSent?: boolean
}

export const uploadsMax = 10_000
export const unreadableText = 'The browser cannot read it. Check that it exists and that you may read it.'
/** A browser opens six connections, and thumbnails need some. */
const concurrency = 3
const linkSeconds = 60
const announceEveryMs = 3_000

/** Hidden files such as `.env`, which must not be published, and what macOS, Windows and NAS systems leave in folders. */
const systemName =
  /^(?:\..*|__MACOSX|Thumbs\.db|desktop\.ini|\$RECYCLE\.BIN|System Volume Information|@eaDir)$/i

export function isSystemName(name: string): boolean {
  return systemName.test(name)
}

/** Dispatches `change`. */
class Uploads extends EventTarget {
  all: readonly Upload[] = []
  #controller = new AbortController()
  #announcedAtMs = 0
  #closeTimer: number | undefined
  /** How many hidden and system files and folders were left out. */
  skipped = 0

  get isBusy(): boolean {
    return this.all.some(({ state }) => state === 'waiting' || state === 'sending')
  }

  add(added: readonly NewUpload[], skipped: number): void {
    if (added.length === 0)
      return notify(
        `There are no files to upload${skipped > 0 ? ', apart from hidden and system files' : ''}`,
      )
    const paths = new Set(added.map(({ bucket, key }) => `${bucket}/${key}`))
    const isObsolete = ({ state, bucket, key }: Upload) => state === 'done' || paths.has(`${bucket}/${key}`)
    const kept = this.isBusy ? this.all : this.all.filter((each) => !isObsolete(each))
    const limit = `The console uploads at most ${formatNumber(uploadsMax)} files at a time.`
    if (kept.length + added.length > uploadsMax)
      return notify(`${limit} For more, use backpack import.`, { isError: true })
    this.skipped = skipped + (this.isBusy ? this.skipped : 0)
    this.all = [...kept, ...added.map((each): Upload => ({ ...each, state: 'waiting', sentBytes: 0 }))]
    this.#advance()
  }

  /** Sends the uploads in this state again. Those that met an existing object replace it. */
  retry(state: 'exists' | 'failed'): void {
    for (const upload of this.all.filter((each) => each.state === state))
      Object.assign(upload, { state: 'waiting', sentBytes: 0 }, state === 'exists' && { mayReplace: true })
    this.#advance()
  }

  /** Also cancels those that are not done. */
  clear(): void {
    const done = this.all.filter(({ state }) => state === 'done').length
    if (this.isBusy) notify(`Cancelled the uploads after ${countOf(done, 'file')}`)
    this.#controller.abort()
    this.#controller = new AbortController()
    this.all = []
    this.#advance()
  }

  #advance(): void {
    const sending = this.all.filter(({ state }) => state === 'sending')
    for (const upload of this.all) {
      if (sending.length >= concurrency) break
      // Of two files with one name, the second must find the first.
      if (upload.state !== 'waiting' || sending.some(({ key }) => key === upload.key)) continue
      sending.push(upload)
      void this.#send(upload)
    }
    warnOfLeaving(this, this.isBusy)
    clearTimeout(this.#closeTimer)
    if (this.all.length > 0 && this.all.every(({ state }) => state === 'done'))
      this.#closeTimer = setTimeout(() => this.clear(), shownMs)
    this.dispatchEvent(new Event('change'))
  }

  async #send(upload: Upload): Promise<void> {
    const { key, file } = upload
    const { signal } = this.#controller
    const onProgress = (sentBytes: number) => {
      upload.sentBytes = sentBytes
      this.dispatchEvent(new Event('change'))
    }
    upload.state = 'sending'
    try {
      if (file === undefined) throw new Error(upload.error)
      // The response to HEAD would not give the reason.
      checkKeyLength(key)
      // A request with an unreadable body fails as if the server were unreachable.
      await file
        .slice(0, 1)
        .arrayBuffer()
        .catch(() => Promise.reject(new Error(unreadableText)))
      upload.state = await withRetries(() => put(upload, { body: file, signal, onProgress }), signal)
    } catch (error) {
      upload.state = 'failed'
      const isUncertain = upload.wasSent === true && error instanceof RequestError && error.isLost
      upload.error = isUncertain
        ? 'The response was lost, so it is unknown whether it was stored.'
        : messageOf(error)
    }
    this.#advance()
    if (this.isBusy && Date.now() - this.#announcedAtMs < announceEveryMs) return
    this.#announcedAtMs = Date.now()
    announceChange()
  }
}

/** The write is conditional, so it never replaces an upload that arrives at the same time. */
async function put(
  upload: Upload,
  sent: Sent & { body: File; signal: AbortSignal },
): Promise<'done' | 'exists'> {
  const { bucket, key, found, isFoundPublic, mayReplace } = upload
  // This spares the body if the name is taken.
  const present = await headObject(bucket, key, sent.signal)
  const etag = present?.get('etag')
  const mayBeOwn =
    upload.wasSent === true && etag !== found && present?.get('content-length') === String(sent.body.size)
  if (mayBeOwn && (await hasContent(pathOf(bucket, key), sent.body))) return 'done'
  if (etag !== undefined && (mayReplace !== true || etag !== found || isPublic(present) !== isFoundPublic)) {
    Object.assign(upload, { found: etag, isFoundPublic: isPublic(present), mayReplace: false })
    return 'exists'
  }
  const condition = etag === undefined ? { 'x-backpack-if-none-match': '*' } : { 'x-backpack-if-match': etag }
  const headers = { ...condition, ...(isPublic(present) && { 'x-amz-acl': 'public-read' }) }
  upload.wasSent = true
  await send('PUT', pathOf(bucket, key), { ...sent, headers })
  return 'done'
}

/** Not every ETag is a hash, so this reads the object. */
async function hasContent(path: string, file: File): Promise<boolean> {
  const signal = AbortSignal.timeout(longTimeoutMs)
  async function hashOf(stream: ReadableStream<Uint8Array> | null): Promise<string> {
    const hash = sha256.create()
    await stream?.pipeTo(new WritableStream({ write: (chunk) => void hash.update(chunk) }), { signal })
    return hash.digest().join()
  }
  try {
    const response = await fetch(linkTo(path, {}, linkSeconds), { signal, cache: 'no-store' })
    if (response.ok) return (await hashOf(response.body)) === (await hashOf(file.stream()))
  } catch {
    // The caller tries again.
  }
  throw new RequestError(0, '', 'The server is unreachable')
}

/** Repeats after a lost connection, an error of the server, and a conflict with another write. */
async function withRetries<Result>(work: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
  for (const afterMs of retryAfterMs.slice(0, 2)) {
    try {
      return await work()
    } catch (error) {
      const mayPass =
        error instanceof RequestError && [0, 409, 412, 500, 502, 503, 504].includes(error.status)
      if (!mayPass || signal.aborted) throw error
      await pause(afterMs)
    }
  }
  return work()
}

export const uploads = new Uploads()
