// What a saved configuration makes public. A bucket may have been made private since it was saved.
import {
  bucketsMapCodec,
  type ModelNodes,
  type PublicRight,
  rightsOfEntry,
  treePaths,
} from '@backpack/cluster-model'

export function publicBucketsOf(model: ModelNodes): { bucket: string; rights: PublicRight[] }[] {
  const entries = bucketsMapCodec.decode(
    treePaths.bucketsMap,
    Buffer.from(model[treePaths.bucketsMap] ?? '{}'),
  )
  return [...entries]
    .map(([bucket, entry]) => ({ bucket, rights: rightsOfEntry(entry) }))
    .filter(({ rights }) => rights.length > 0)
}

/** For a configuration that may be older than the objects. Empty unless a public grant could have given way to ACLs. */
export function warnOfLaterAcls(bucket: string, rights: readonly PublicRight[]): string[] {
  if (!rights.some(({ kind }) => kind === 'read')) return []
  return [
    `If bucket ${bucket} got object ACLs after this configuration was saved, its public grant covers its private objects too. ` +
      'In that case, repeat the commands that turned them on, with the same prefixes, before you start the server',
  ]
}
