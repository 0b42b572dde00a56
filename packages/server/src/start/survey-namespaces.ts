// Finds the namespaces that the stores hold, and the bucket of each. After the cluster configuration was lost, some have none.
import { type ClusterSnapshot, programFor } from '@backpack/cluster-model'
import type { Secret } from '@backpack/protocol'
import { HttpNodeClient, queryNamespaces } from '@backpack/store-client'
import { ProgressDeadline } from '@backpack/system'

export interface StoredNamespace {
  readonly namespace: string
  /** Undefined if no bucket has it. */
  readonly bucket: string | undefined
  /** The ids of the shards that hold photos in it. */
  readonly shards: readonly string[]
}

export interface NamespaceSurvey {
  readonly namespaces: readonly StoredNamespace[]
  /** The ids of the shards of which no store listed its names in time. */
  readonly unlistedShards: readonly string[]
}

export interface SurveyOptions {
  readonly clusterSecret: Secret | undefined
  /** Default: 3 s. */
  readonly timeoutMs?: number | undefined
  /** Whether the timeout begins again while the build of a name index makes progress. */
  readonly waitsForIndexes?: boolean
}

export async function surveyNamespaces(
  { shards, buckets }: Pick<ClusterSnapshot, 'shards' | 'buckets'>,
  { clusterSecret, timeoutMs = 3_000, waitsForIndexes = false }: SurveyOptions,
): Promise<NamespaceSurvey> {
  await using client = new HttpNodeClient({ clusterSecret, idleMs: timeoutMs })
  using deadline = new ProgressDeadline(timeoutMs)
  if (waitsForIndexes) deadline.follow(deadline.signal)
  const all = [...shards.values()]
  const { holders, unlisted } = await queryNamespaces(
    client,
    all.flatMap(({ nodes }) => nodes),
    deadline.signal,
  )
  const owners = new Map([...buckets.values()].map(({ name, namespace }) => [namespace, name]))
  return {
    namespaces: [...holders.keys()].sort().map((namespace) => ({
      namespace,
      bucket: owners.get(namespace),
      shards: all.flatMap(({ id, nodes }) =>
        nodes.some((node) => holders.get(namespace)?.includes(node.id)) ? id : [],
      ),
    })),
    unlistedShards: all.flatMap(({ id, nodes }) =>
      nodes.every((node) => unlisted.includes(node.id)) ? id : [],
    ),
  }
}

/** A warning for a namespace that no bucket has. */
export function describeUnused({ namespace, shards }: StoredNamespace, snapshot: ClusterSnapshot): string {
  return `The stores hold photos in the namespace ${namespace}, which no bucket has. To serve them: ${programFor(snapshot)} bucket add NAME --namespace ${namespace} --shards ${shards.join(',')}`
}
