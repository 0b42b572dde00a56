// `backpack erased` for a server. This finds its disks, which are then searched like single stores.
import { readLoggedEvents, readRemovedBuckets, treePaths } from '@backpack/cluster-model'
import { parseArguments, printNote } from '@backpack/command-line'
import { placeOf } from '@backpack/coordinator/internal'
import { searchErased } from '@backpack/store/internal'
import type { ChangeMessage, NoticeMessage } from '@backpack/protocol'
import { join } from 'node:path'
import * as z from 'zod'
import { dataFiles } from '../../directory/data-directory.js'
import { whyAbsent } from '../../disks/inspect-disk.js'
import { clusterShape } from '../cluster-options.js'
import { diskContextOf } from '../disks/disk-commands.js'
import { withServer } from '../with-server.js'

const schema = z.object(clusterShape)

export function runErased(given: unknown, signal: AbortSignal): Promise<number> {
  const args = parseArguments(schema, given)
  return withServer(args, async (server) => {
    const { snapshot, directory } = await diskContextOf(server, args, signal)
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
    const stripping = [...snapshot.buckets.values(), ...(await readRemovedBuckets(server.tree))].flatMap(
      ({ name, stripsSlashes }) => (stripsSlashes ? name : []),
    )
    const shards = [...snapshot.shards.keys()]
    if (server.tree.machine !== undefined && (await server.tree.get(treePaths.eventTargets)) !== undefined)
      printNote(
        'Warning: The files of Redis are not examined. An event in them may have the metadata of the photo.',
      )
    const findInEvents = async (meant: { matchesKey(namespace: string, key: string): boolean }) => {
      const versions: string[] = []
      await readLoggedEvents(join(directory, dataFiles.queue), (body) => {
        const message = JSON.parse(body) as ChangeMessage | NoticeMessage
        if (!('Key' in message)) return
        const { bucket, object } = message.Records[0].s3
        if (object.userMetadata && meant.matchesKey(bucket.name, message.Key.slice(bucket.name.length + 1)))
          versions.push(object.sequencer.slice(0, -1))
      })
      return versions
    }
    return searchErased(given, { directories, unread, namespaces, stripping, shards, findInEvents }, signal)
  })
}
