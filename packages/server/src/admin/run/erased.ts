// `backpack erased` for a server. This finds its disks, and the store's package reads them.
import { parseArguments } from '@backpack/command-line'
import * as z from 'zod'
import { placeOf } from '../../../../coordinator/src/disks/layout.js'
import { whyAbsent } from '../../disks/local-stores.js'
import { clusterShape } from '../cluster-options.js'
import { withDisks } from '../disks/with-disks.js'

type ExamineDisks = (
  places: Record<'directories' | 'unread' | 'namespaces' | 'shards', readonly string[]>,
) => Promise<number>

const schema = z.object({ examineDisks: z.custom<ExamineDisks>(), ...clusterShape })

export function runErased(given: unknown, signal: AbortSignal): Promise<number> {
  const args = parseArguments(schema, given)
  return withDisks(args, signal, async ({ snapshot, directory }) => {
    const directories: string[] = []
    const unread: string[] = []
    for (const node of snapshot.servers.values()) {
      const { place, isLocal } = placeOf(node, directory)
      const isThere =
        isLocal && (await whyAbsent(place, { directory: place, storeUuid: node.storeUuid })) === undefined
      if (isThere) directories.push(place)
      else unread.push(place)
    }
    const namespaces = [...snapshot.buckets.values()].map(({ namespace }) => namespace)
    return args.examineDisks({ directories, unread, namespaces, shards: [...snapshot.shards.keys()] })
  })
}
