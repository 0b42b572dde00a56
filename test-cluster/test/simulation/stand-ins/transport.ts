// In place of both HTTP transports of the store client. Each request has a connection of its own, so requests can overtake each other.
import type {
  RequestController,
  Transport,
  TransportHandler,
  TransportRequest,
} from '../../../../packages/store-client/src/transports/transport.js'
import type { StoreRequest, StoreResponse } from '../models/store-messages.js'
import { ConnectionEnd } from '../runtime/network.js'

class SimulatedTransport implements Transport {
  send(url: string, request: TransportRequest, handler: TransportHandler): RequestController {
    const end = new ConnectionEnd<StoreResponse>(url.slice('http://'.length, url.lastIndexOf(':')))
    let state: 'waiting' | 'paused' | 'over' = 'waiting'
    const finish = (report: () => void) => {
      if (state === 'over') return
      state = 'over'
      end.close()
      report()
    }
    const abort = (error: unknown) => finish(() => handler.onError(error))
    const controller = { abort, resume: () => state === 'paused' && finish(() => handler.onEnd()) }
    end.onClose = abort
    end.onMessage = ({ status, headers, body }) => {
      end.close()
      const target = handler.onHead({ status, headers, bodyBytes: body.length, bytes: undefined }, controller)
      if (state === 'over') return
      target?.set(body)
      const chunk = { memory: body, start: 0, end: body.length, isReused: false }
      if (target !== undefined || body.length === 0 || handler.onData(chunk)) finish(() => handler.onEnd())
      else if (state === 'waiting') state = 'paused'
    }
    const { method, path } = request
    const headers = Object.fromEntries(
      Object.entries(request.headers).map(([name, value]) => [name.toLowerCase(), value]),
    )
    const send = (chunks: readonly Buffer[]) =>
      end.send({ method, path, headers, body: Buffer.concat(chunks) } satisfies StoreRequest)
    handler.onStart()
    const outgoing = request.body?.outgoing((isWaiting) => handler.onProgress(isWaiting))
    if (outgoing === undefined || Buffer.isBuffer(outgoing)) send(outgoing === undefined ? [] : [outgoing])
    else collect(outgoing).then(send, abort)
    return controller
  }

  close(): void {}
}

async function collect(source: AsyncIterable<Buffer>): Promise<Buffer[]> {
  const chunks: Buffer[] = []
  for await (const chunk of source) chunks.push(Buffer.from(chunk))
  return chunks
}

export { SimulatedTransport as SocketTransport, SimulatedTransport as UndiciTransport }
