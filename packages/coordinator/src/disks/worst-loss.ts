// Finds the smallest failure that would lose photos, apart from what a backup has. Pure.
import type { Place } from './layout.js'

export interface Copy extends Place {
  readonly shard: string
  readonly isUp: boolean
  /** Identifies the file system on its machine. */
  readonly device?: number | undefined
}

export interface WorstLoss {
  /** Without a full stop. */
  readonly says: string
  /** Undefined if no single failure loses photos, or if a copy that is unavailable has to return first. */
  readonly weakness?: { readonly shard: string; readonly needs: 'disk' | 'machine' } | undefined
}

const list = new Intl.ListFormat('en')

export function findWorstLoss(copies: readonly Copy[]): WorstLoss {
  const ids = [...new Set(copies.map(({ shard }) => shard))]
  const judged = ids.map((id) => {
    const all = copies.filter(({ shard }) => shard === id)
    const { rank, says, needs } = judge(all.filter(({ isUp }) => isUp))
    const isWhole = all.every(({ isUp }) => isUp)
    return { rank, says: says(id), weakness: needs && isWhole ? { shard: id, needs } : undefined }
  })
  const { says = 'There is no shard yet', weakness } =
    judged.sort((one, other) => one.rank - other.rank)[0] ?? {}
  return { says, weakness }
}

/** Takes the available copies of a shard. The lower the rank, the smaller the failure. */
function judge(copies: readonly Copy[]): {
  rank: number
  says: (id: string) => string
  needs?: 'disk' | 'machine'
} {
  const places = list.format(copies.map(({ place }) => place))
  const machines = new Set(copies.map(machineOf))
  const devices = new Set(copies.map((copy) => `${machineOf(copy)} ${copy.device ?? copy.place}`))
  if (copies.length === 0) return { rank: 0, says: (id) => `No copy of shard ${id} is available` }
  if (copies.length === 1) return { rank: 1, says: () => `Photos are lost if ${places} fails`, needs: 'disk' }
  if (devices.size === 1)
    return { rank: 2, says: () => `Photos are lost if the disk that holds ${places} fails`, needs: 'disk' }
  if (machines.size === 1) {
    const says = () => `One disk can fail. Photos are lost if ${[...machines].join()} is destroyed or stolen`
    return { rank: 3, says, needs: 'machine' }
  }
  const says = () => `One disk or machine can fail. Photos are lost if ${places} fail together`
  return { rank: 2 + machines.size, says }
}

function machineOf({ place, isLocal }: Place): string {
  const host = isLocal ? 'localhost' : new URL(place).hostname
  return /^(?:localhost|127\.[\d.]+|\[::1\])$/.test(host) ? 'this machine' : host
}
