// The smallest S3 client, for servers that listen at a URL.
import aws4 from 'aws4'

export interface Credentials {
  readonly accessKeyId: string
  readonly secretAccessKey: string
}

/** Anonymous without credentials. */
export function s3Client(url: string, credentials?: Credentials) {
  function request(
    method: string,
    path: string,
    body?: string | Buffer,
    more: { headers?: Record<string, string>; signal?: AbortSignal } = {},
  ): Promise<Response> {
    const unsigned = {
      method,
      path,
      host: new URL(url).host,
      service: 's3',
      region: 'us-east-1',
      ...(body && { body }),
    }
    const {
      Host: _host,
      'Content-Length': _length,
      ...headers
    } = credentials ? aws4.sign(unsigned, credentials).headers! : {}
    return fetch(url + path, {
      ...more,
      method,
      headers: { ...(headers as Record<string, string>), ...more.headers },
      ...(body && { body }),
    })
  }

  async function status(method: string, path: string, body?: string | Buffer): Promise<number> {
    const response = await request(method, path, body)
    await response.arrayBuffer()
    return response.status
  }

  /** The body, or the status of a failure. */
  async function get(path: string): Promise<string | number> {
    const response = await request('GET', path)
    const text = await response.text()
    return response.ok ? text : response.status
  }

  async function keys(bucket: string): Promise<string[]> {
    const found: string[] = []
    for (let isTruncated = true; isTruncated;) {
      const page = await get(`/${bucket}?marker=${encodeURIComponent(found.at(-1) ?? '')}`)
      if (typeof page === 'number') throw new Error(`The listing failed with ${page}`)
      found.push(...[...page.matchAll(/<Key>([^<]*)/g)].map((match) => match[1]!))
      isTruncated = page.includes('<IsTruncated>true')
    }
    return found
  }

  return { request, status, get, keys }
}
