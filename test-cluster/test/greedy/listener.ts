// The listeners that clients can reach, and the requests for each.
import { ClusterClient, type HttpResponse, type HttpRequest } from '../../src/cluster/cluster-client.js'

export const listenerNames = ['store', 'coordinator', 'gateway'] as const

/** How many connections one client may have. With the default, the test itself would need too many descriptors. */
export const connectionsMax = 1_024

export type ListenerName = (typeof listenerNames)[number]

/** The form that is passed between processes. */
export interface ListenerPlace {
  readonly name: ListenerName
  /** Without a trailing slash. */
  readonly url: string
}

interface Kind {
  /** Uploads go to this address with the name appended. */
  readonly uploads: string
  /** The target of a photo, from the response to its upload. */
  readonly photo: (name: string, response: HttpResponse) => string
  /** Deletes the photo at a target. */
  readonly removal: (target: string) => HttpRequest
  /** The longest response that the daemon generates itself. */
  readonly list: string
}

const plainRemoval = (path: string): HttpRequest => ({ method: 'DELETE', path })

const kinds: Readonly<Record<ListenerName, Kind>> = {
  store: {
    uploads: '/',
    photo: (name) => `/${name}`,
    removal: plainRemoval,
    list: '/-/digest?before=9999999999999',
  },
  coordinator: {
    uploads: '/',
    photo: (name, { body }) => `/${(JSON.parse(body.toString()) as { shard_id: string }).shard_id}:${name}`,
    removal: plainRemoval,
    list: '/-/cluster',
  },
  gateway: {
    uploads: '/nobucket_upload/',
    photo: (name, { body }) => `/get/${(JSON.parse(body.toString()) as { bucket: string }).bucket}/${name}`,
    removal: (target) => {
      const [, , bucket, key] = target.split('/')
      return {
        method: 'POST',
        path: `/bulk_delete/${bucket}`,
        body: Buffer.from(JSON.stringify({ keys: [key] })),
      }
    },
    list: '/stat/',
  },
}

export class Listener {
  readonly #place: ListenerPlace
  readonly #client = new ClusterClient()

  constructor(place: ListenerPlace) {
    this.#place = place
  }

  get name(): ListenerName {
    return this.#place.name
  }

  get port(): number {
    return Number(new URL(this.#place.url).port)
  }

  get listTarget(): string {
    return kinds[this.#place.name].list
  }

  /** Where a PUT stores a photo. The name needs no encoding. */
  uploadTarget(name: string): string {
    return `${kinds[this.#place.name].uploads}${name}`
  }

  /** Stores a photo and returns the target at which it can be read. */
  async upload(name: string, body: Buffer): Promise<string> {
    const response = await this.ask({ method: 'PUT', path: this.uploadTarget(name), body })
    return kinds[this.#place.name].photo(name, response)
  }

  async delete(target: string): Promise<void> {
    await this.ask(kinds[this.#place.name].removal(target))
  }

  /** Each request has its own connection. Rejects unless the response is a success. */
  async ask(httpRequest: HttpRequest): Promise<HttpResponse> {
    const response = await this.#client.request(this.#place.url, httpRequest)
    if (response.status >= 300) {
      throw new Error(
        `${httpRequest.method ?? 'GET'} ${httpRequest.path}: ${response.status} ${response.body.toString()}`,
      )
    }
    return response
  }
}
