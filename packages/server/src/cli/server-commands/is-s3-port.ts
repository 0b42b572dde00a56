import { anySignal } from '@backpack/system'
import { Daemon } from '@backpack/transfer'

const timeoutMs = 2_000

/** Every response of S3 has a request ID, even a refusal. Returns false if the URL is invalid or does not respond. */
export async function isS3Port(url: string, signal: AbortSignal): Promise<boolean> {
  try {
    await using daemon = new Daemon(new URL(url), { connectionsMax: 1, secret: undefined })
    const { headers, body } = await daemon.request({
      method: 'HEAD',
      target: '/',
      signal: anySignal([signal, AbortSignal.timeout(timeoutMs)]),
    })
    body.resume()
    return 'x-amz-request-id' in headers
  } catch {
    return false
  }
}
