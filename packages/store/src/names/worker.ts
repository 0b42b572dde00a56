// The process of the name indexes. LevelDB sometimes takes a second for one write, and ends its process when a table is damaged. Neither
// may hold up a store.
import { messageOf } from '@backpack/protocol'
import { NameKeeper } from './name-keeper.js'
import {
  batchedPerTurn,
  type NamesNote,
  type NamesRequest,
  type NamesResponse,
  type SentRequest,
} from './names-messages.js'
import { textOfPage } from './page-text.js'

type Outcome = Omit<NamesResponse, 'id' | 'status'>

/** By the id of the index. */
const keepers = new Map<number, NameKeeper>()
/** Without waiting for LevelDB, whose lock the next store needs. */
const end = () => process.kill(process.pid, 'SIGKILL')
const send = batchedPerTurn(sendNow)

function sendNow(messages: (NamesResponse | NamesNote)[], onSent: () => void = () => undefined): void {
  process.send?.(messages, undefined, undefined, onSent)
}

async function start(): Promise<void> {
  // The package is optional: some platforms have no binary of it.
  const { ClassicLevel } = await import('classic-level')
  process.prependListener('disconnect', () => {
    for (const { location } of keepers.values()) location.returnHome()
  })
  process.on('message', (requests: readonly SentRequest[]) => {
    if (requests.length === 0) sendNow([])
    for (const { id, indexId, request } of requests) {
      if (request.kind === 'open') {
        const onFailure = (reason: string) => send({ indexId, reason, missing: false })
        keepers.set(indexId, new NameKeeper({ ...request.orders, Level: ClassicLevel, onFailure }))
      }
      const respond = (about: Outcome) => send({ id, status: keepers.get(indexId)?.status, ...about })
      handle(indexId, request).then(respond, (error: unknown) => respond({ error: messageOf(error) }))
    }
  })
}

async function handle(indexId: number, request: NamesRequest): Promise<Outcome> {
  const keeper = keepers.get(indexId)
  if (keeper === undefined) throw new Error('The store is closed')
  switch (request.kind) {
    case 'open':
      return {}
    case 'follow':
      keeper.follow(request.volumes, request)
      return {}
    case 'list': {
      const page = await keeper.list(request.query)
      return { page: page && textOfPage(page, request.query.prefix, request.format) }
    }
    case 'release':
      return { isPending: !(await keeper.release(request.volumeId)) }
    case 'startAgain':
      keeper.startAgain(request.volumeId)
      return {}
    case 'close':
      await keeper.close()
      keepers.delete(indexId)
      return {}
  }
}

// Terminals and systemd send these to the store and its children at once. The store ends this process when it is done.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined)
process.on('disconnect', end)
if (!process.connected) end()
start().catch((error: unknown) => sendNow([{ reason: messageOf(error), missing: true }], end))
