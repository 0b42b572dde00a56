// The core and the replicator name a store by its id. The owner of a server knows it by its path or URL.
import { type ClusterSnapshot, isOneProcess } from '@backpack/cluster-model'
import { placeOf } from './layout.js'

/** Such as `node 2`, `The disk of node 2` and `Node 2 (store-2)`. */
const mention = /(?<![\w/-])(the disk of )?(?:node|server|store) ([\w-]+)( \([^()]*\))?/gi

/** Returns a function that replaces the mentions of stores in a message. For a cluster, it changes nothing. */
export function diskNamer(
  { servers }: Pick<ClusterSnapshot, 'servers'>,
  directory: string,
): (message: string) => string {
  if (!isOneProcess({ servers })) return (message) => message
  return (message) =>
    message.replace(mention, (text: string, _disk: unknown, id: string, details: string = '') => {
      const node = servers.get(id)
      if (node === undefined) return text
      const { place, isLocal } = placeOf(node, directory)
      const nouns = isLocal ? (['Disk', 'disk'] as const) : (['Replica', 'replica'] as const)
      const noun = nouns[/^[A-Z]/.test(text) ? 0 : 1]
      // The message may be about the disk that this one has replaced.
      if (details.startsWith(' (/')) return `${noun} ${details.slice(2, -1)}`
      return `${noun} ${place}${details === ` (${node.localDirectory ?? node.url})` ? '' : details}`
    })
}
