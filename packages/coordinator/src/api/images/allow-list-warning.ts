// Warns of the buckets whose visitors can have any variant generated. Pure.
import { type ClusterSnapshot, publicRightsOf } from '@backpack/cluster-model'

const namesMax = 10

/** For a server that serves variants without an allow-list. Undefined if no bucket is public. */
export function allowListWarning(
  snapshot: ClusterSnapshot,
  { option = '--images-config', servesOthers = false } = {},
): { readonly says: string; readonly remedy: string } | undefined {
  // Until a one-process server has a key, all its buckets are open, but only to its own machine, unless it `servesOthers`.
  const isOpenPublic = servesOthers || snapshot.requiresKeys || snapshot.setup === 'daemons'
  const names = [...snapshot.buckets.values()]
    .filter((bucket) =>
      bucket.access === 'open'
        ? isOpenPublic
        : publicRightsOf(bucket).some(({ kind }) => kind === 'read' || kind === 'write' || kind === 'acl'),
    )
    .map(({ name }) => name)
  if (names.length === 0) return undefined
  const listed = names.slice(0, namesMax).join(', ') + (names.length > namesMax ? ', and more' : '')
  return {
    says:
      `${names.length === 1 ? `Bucket ${listed} is` : `Buckets ${listed} are`} public without an allow-list of image variants, ` +
      'so anybody can use CPU time and disk space by requesting new sizes',
    remedy: `Write the widths of your site to a file, as in "widths: [400, 800]", and start the server with ${option} FILE`,
  }
}
