// Sends one HTTP request with its target exactly as given, and reads the whole response.
import { type IncomingHttpHeaders, request as httpRequest } from 'node:http'

export interface BufferedResponse {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
}

export interface RequestOptions {
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: Buffer | string
  /** The client's address. All of 127.0.0.0/8 is local. */
  readonly from?: string
}

/** Rejects when the connection closes before the response is complete. */
export function send(
  port: number,
  method: string,
  target: string,
  { headers = {}, body, from = '127.0.0.1' }: RequestOptions = {},
): Promise<BufferedResponse> {
  return new Promise((resolve, reject) => {
    const isWhole = body !== undefined && headers['Transfer-Encoding'] === undefined
    const length = isWhole ? { 'Content-Length': Buffer.byteLength(body) } : {}
    const client = httpRequest(
      {
        ...{ port, host: '127.0.0.1', localAddress: from, agent: false },
        ...{ method, path: target, headers: { ...length, ...headers } },
      },
      (response) => {
        const parts: Buffer[] = []
        response.on('data', (part: Buffer) => parts.push(part))
        response.on('error', reject)
        response.on('end', () => {
          resolve({ status: response.statusCode ?? 0, headers: response.headers, body: Buffer.concat(parts) })
        })
      },
    )
    client.on('error', reject)
    client.end(body)
  })
}

export function jsonOf<Shape = Record<string, unknown>>({ body }: BufferedResponse): Shape {
  return JSON.parse(body.toString()) as Shape
}
