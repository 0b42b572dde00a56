import { type BufferedResponse, send } from '@backpack/test-cluster/http-request'
import type { StoreNode } from '@backpack/test-cluster/store-node'

/** `path` is the target on the request line, byte for byte. */
export function requestBlob(
  port: number,
  path: string,
  {
    method = 'GET',
    ...options
  }: { method?: string; headers?: Readonly<Record<string, string>>; body?: Buffer } = {},
): Promise<BufferedResponse> {
  return send(port, method, path, options)
}

/** Stores a blob on one node under the name that `path` spells. */
export async function putOn({ port }: StoreNode, path: string, body: Buffer): Promise<void> {
  const { status } = await send(port, 'PUT', path, { body })
  if (status !== 201 && status !== 204) throw new Error(`PUT ${path}: ${status}`)
}

export async function deleteFrom({ port }: StoreNode, path: string): Promise<void> {
  const { status } = await send(port, 'DELETE', path)
  if (status !== 204) throw new Error(`DELETE ${path}: ${status}`)
}
