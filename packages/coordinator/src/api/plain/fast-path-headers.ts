// The headers of a plain upload that only coordinators know.
import type { OwnHeaders } from '@backpack/http-server'
import { copiesWanted } from '@backpack/protocol'

const copiesHeader = 'x-backpack-copies'
const shardHeader = 'x-backpack-shard'

export interface UploadHeaders {
  readonly copies: number | undefined
  readonly shardId: string | undefined
}

export const uploadHeaders: OwnHeaders<UploadHeaders> = {
  withBody: new Set([copiesHeader, shardHeader]),
  ignored: new Set(),
  read(values) {
    try {
      const copies = copiesWanted({ [copiesHeader]: values.get(copiesHeader) })
      return { copies, shardId: values.get(shardHeader) }
    } catch {
      return undefined
    }
  },
}
