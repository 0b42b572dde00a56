// The queue of uploads. It outlives the view in which they were added.
import { notify } from '../components/notices.js'
import { countOf, formatNumber, messageOf } from '../format.js'
import { headObject } from '../server/objects.js'
import { send } from '../server/requests.js'
import { pathOf } from '../server/signing.js'
import { announceChange } from './object-changes.js'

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
  mayReplace?: boolean
}

export const uploadsMax = 10_000
export const unreadableText = 'The browser cannot read it. Check that it exists and that you may read it.'
/** A browser opens six connections, and thumbnails need some. */
const concurrency = 3
const keyBytesMax = 1_024
const announceEveryMs = 3_000

/** Dispatches `change`. */
class Uploads extends EventTarget {
  all: readonly Upload[] = []
  #controller = new AbortController()
  #announcedAtMs = 0

  get isBusy(): boolean {
    return this.all.some(({ state }) => state === 'waiting' || state === 'sending')
  }

  add(added: readonly NewUpload[]): void {
    const paths = new Set(added.map(({ bucket, key }) => `${bucket}/${key}`))
    const isObsolete = ({ state, bucket, key }: Upload) => state === 'done' || paths.has(`${bucket}/${key}`)
    const kept = this.isBusy ? this.all : this.all.filter((each) => !isObsolete(each))
    const limit = `The console uploads at most ${formatNumber(uploadsMax)} files at a time.`
    if (kept.length + added.length > uploadsMax)
      return notify(`${limit} For more, use backpack-cluster import.`, { isError: true })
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
    onbeforeunload = this.isBusy ? (event) => event.preventDefault() : null
    this.dispatchEvent(new Event('change'))
  }

  async #send(upload: Upload): Promise<void> {
    const { bucket, key, file } = upload
    const { signal } = this.#controller
    const onProgress = (sentBytes: number) => {
      upload.sentBytes = sentBytes
      this.dispatchEvent(new Event('change'))
    }
    upload.state = 'sending'
    try {
      if (file === undefined) throw new Error(upload.error)
      // The response to HEAD would not give the reason.
      if (new Blob([key]).size > keyBytesMax)
        throw new Error(`A key may have at most ${formatNumber(keyBytesMax)} bytes`)
      // A request with an unreadable body fails as if the server were unreachable.
      await file
        .slice(0, 1)
        .arrayBuffer()
        .catch(() => Promise.reject(new Error(unreadableText)))
      // If-None-Match would close the gap between these requests, but it fails while a store is unreachable.
      const exists = upload.mayReplace !== true && (await headObject(bucket, key, signal)) !== undefined
      if (!exists) await send('PUT', pathOf(bucket, key), { body: file, signal, onProgress })
      upload.state = exists ? 'exists' : 'done'
    } catch (error) {
      upload.state = 'failed'
      upload.error = messageOf(error)
    }
    this.#advance()
    if (this.isBusy && Date.now() - this.#announcedAtMs < announceEveryMs) return
    this.#announcedAtMs = Date.now()
    announceChange()
  }
}

export const uploads = new Uploads()
