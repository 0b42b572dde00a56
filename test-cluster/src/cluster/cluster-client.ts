// The HTTP requests of applications and admins. Names are sent exactly as given: a URL parser would change `..` and the like.
import { Agent } from 'undici'

const connectMs = 2_000
const responseMs = 30_000

export interface HttpResponse {
  readonly status: number
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  readonly body: Buffer
}

export interface HttpRequest {
  readonly method?: 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE' | 'OPTIONS'
  /** Sent unchanged. It must begin with a slash and be percent-encoded. */
  readonly path: string
  readonly body?: Buffer | string
  readonly headers?: Readonly<Record<string, string>>
}

export class ClusterClient {
  // No keep-alive, because connections would be dead after a restart of the server.
  readonly #agent = new Agent({
    pipelining: 0,
    connect: { timeout: connectMs },
    headersTimeout: responseMs,
    bodyTimeout: responseMs,
  })

  /** Rejects when there is no response. */
  async request(
    url: string,
    { method = 'GET', path, body, headers = {} }: HttpRequest,
  ): Promise<HttpResponse> {
    const response = await this.#agent.request({
      origin: url,
      method,
      path,
      body: body ?? null,
      headers: { ...headers },
    })
    return {
      status: response.statusCode,
      headers: response.headers,
      body: Buffer.from(await response.body.arrayBuffer()),
    }
  }

  async close(): Promise<void> {
    await this.#agent.destroy()
  }
}

/** The target of a blob on its stores: the name, percent-encoded once. */
export function pathOf(name: string): string {
  return `/${encodeURIComponent(name).replaceAll('%2F', '/')}`
}
