import { requestOnce } from '@backpack/test-cluster/raw-http'
import { get } from './corpus-request.js'

/** Open connections, except the one that makes this request. */
export async function openConnections(port: number): Promise<number> {
  const { body } = await requestOnce(port, get('/-/metrics', 'Connection: close'))
  return Number(/^backpack_connections (\d+)$/m.exec(body.toString())?.[1]) - 1
}
