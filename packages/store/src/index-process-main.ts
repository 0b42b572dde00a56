// The program of an index process. LevelDB sometimes takes a second for one write, and ends its process when a table is damaged. Neither
// may hold up a store.
import { messageOf } from '@backpack/protocol'
import { lowerPriority } from '@backpack/system'
import { IndexKeeper } from './indexes/index-keeper.js'
import {
  batchedPerTurn,
  type IndexRequest,
  type IndexResponse,
  type ProcessMessage,
  type SentRequest,
} from './indexes/index-messages.js'
import type { IndexKind, IndexName } from './indexes/index-kind.js'
import { nameKind } from './names/name-kind.js'
import { changeKind } from './changes/change-kind.js'

type Outcome = Omit<IndexResponse, 'id' | 'status'>

const kinds: Record<IndexName, IndexKind<unknown, unknown>> = { names: nameKind, changes: changeKind }
/** By the id of the index. */
const keepers = new Map<number, IndexKeeper<unknown, unknown>>()
/** Without waiting for LevelDB, whose lock the next store needs. */
const end = () => process.kill(process.pid, 'SIGKILL')
const send = batchedPerTurn(sendNow)
/** 'settled': the priority is low, but the long work has ended. */
let priority: 'normal' | 'low' | 'settled' = 'normal'

function reviewPriority(): void {
  const all = [...keepers.values()]
  if (priority === 'normal' && all.some(({ hasLongWork }) => hasLongWork) && lowerPriority()) priority = 'low'
  if (priority !== 'low' || !all.every(({ isSettled }) => isSettled)) return
  priority = 'settled'
  send({ hasSettled: true })
}

function sendNow(messages: ProcessMessage[], onSent: () => void = () => undefined): void {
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
        const onPending = () => send({ pendingIndexId: indexId })
        const kind = kinds[request.orders.name]
        keepers.set(
          indexId,
          new IndexKeeper({
            ...request.orders,
            kind,
            Level: ClassicLevel,
            onFailure,
            onPending,
            onStep: reviewPriority,
          }),
        )
      }
      const respond = (about: Outcome) => send({ id, status: keepers.get(indexId)?.status, ...about })
      handle(indexId, request).then(respond, (error: unknown) => respond({ error: messageOf(error) }))
    }
  })
}

async function handle(indexId: number, request: IndexRequest): Promise<Outcome> {
  const keeper = keepers.get(indexId)
  if (keeper === undefined) throw new Error('The store is closed')
  switch (request.kind) {
    case 'open':
      return {}
    case 'follow':
      keeper.follow(request.volumes, request)
      reviewPriority()
      return {}
    case 'query':
      return { result: await keeper.query(request.query) }
    case 'release':
      return { isPending: !(await keeper.release(request.volumeId)) }
    case 'startAgain':
      keeper.startAgain(request.volumeId)
      return {}
    case 'close': {
      const { isVerified } = keeper
      await keeper.close()
      keepers.delete(indexId)
      reviewPriority()
      return { isVerified }
    }
  }
}

// Terminals and systemd send these to the store and its children at once. The store ends this process when it is done.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined)
process.on('disconnect', end)
if (!process.connected) end()
start().catch((error: unknown) => sendNow([{ reason: messageOf(error), missing: true }], end))
