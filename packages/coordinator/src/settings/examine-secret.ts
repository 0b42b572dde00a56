// Checks whether every store has the cluster secret.
import { type NamedStores, nameOfStore, type ServerNode } from '@backpack/cluster-model'
import type { Finding } from '@backpack/command-line'
import { detailOf, identityTarget, type Secret } from '@backpack/protocol'
import { HttpNodeClient } from '@backpack/store-client'
import { randomBytes } from 'node:crypto'
import * as z from 'zod'

const timeoutMs = 5_000

const identitySchema = z.object({ proof: z.string().optional() })

interface StoreFacts {
  readonly id: string
  readonly isReachable: boolean
  readonly hasSecret?: boolean | undefined
  /** Undefined if no secret was given. */
  readonly hasOurSecret?: boolean | undefined
}

export async function examineSecret(model: NamedStores, clusterSecret: Secret | undefined): Promise<Finding> {
  await using client = new HttpNodeClient({ clusterSecret })
  const facts = await Promise.all(
    [...model.servers.values()].map((node) => factsOf(client, node, clusterSecret)),
  )
  return judgeSecret(facts, model)
}

async function factsOf(
  client: HttpNodeClient,
  node: ServerNode,
  secret: Secret | undefined,
): Promise<StoreFacts> {
  const { id } = node
  const signal = AbortSignal.timeout(timeoutMs)
  try {
    const hasSecret = await requiresSignature(client, node, signal)
    const hasOurSecret = secret && (await client.identify(node, signal)) !== undefined
    return { id, isReachable: true, hasSecret, hasOurSecret }
  } catch {
    return { id, isReachable: false }
  }
}

/** A store without a secret reveals its identity to everybody. */
async function requiresSignature(
  client: HttpNodeClient,
  node: ServerNode,
  signal: AbortSignal,
): Promise<boolean> {
  const challenge = randomBytes(16).toString('hex')
  try {
    const identity = await client.getJson(node, `${identityTarget}?challenge=${challenge}`, signal)
    return identitySchema.safeParse(identity).data?.proof !== undefined
  } catch (error) {
    if (detailOf(error, 'status') === 403) return true
    throw error
  }
}

/** Pure. */
function judgeSecret(facts: readonly StoreFacts[], model: NamedStores): Finding {
  const check = 'cluster secret'
  const reachable = facts.filter(({ isReachable }) => isReachable)
  const open = reachable.filter(({ hasSecret }) => hasSecret !== true)
  const others = reachable.filter(({ hasOurSecret }) => hasOurSecret === false)
  if (open.length > 0) {
    const all = open.length === reachable.length
    return {
      check,
      state: all ? 'warn' : 'fail',
      says: all
        ? 'No cluster secret is set: anyone who can reach a store can overwrite and delete its photos'
        : `${namesOf(open, model)} has no secret, but other stores do`,
      remedy: 'Give all daemons the same --cluster-secret-file, or let only your machines reach the stores',
    }
  }
  if (others.length > 0) {
    const remedy = 'Copy the same file to all machines'
    return {
      check,
      state: 'fail',
      says: `${namesOf(others, model)} has a different secret from this command`,
      remedy,
    }
  }
  return { check, state: 'ok', says: 'All reachable stores have a secret' }
}

function namesOf(facts: readonly StoreFacts[], model: NamedStores): string {
  const ids = facts.map(({ id }) => id)
  return model.setup === 'daemons'
    ? `Store ${ids.join(', ')}`
    : ids.map((id) => nameOfStore(model, 'Store', id)).join(', ')
}
