// What a remedy may depend on, and the commands that it advises, with the owner's paths filled in. Pure.
import { resolve } from 'node:path'
import { programFor, type ServerNode, type Setup, type Shard } from '@backpack/cluster-model'
import { shellWord } from '@backpack/system'
import type { RaisedAlarm } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

export type RemedyFacts = Pick<
  ClusterFacts,
  'model' | 'node' | 'copyRecord' | 'diskRecords' | 'backups' | 'events' | 'isStopped'
> &
  Partial<Pick<ClusterFacts, 'isTreeUnreachable' | 'epochs'>>

export interface Situation {
  readonly setup: Setup
  /** Empty for the general remedy in the manual. */
  readonly alarm: Partial<RaisedAlarm>
  readonly facts: RemedyFacts
  /** The node and the shard that the alarm is about, if any. */
  readonly node: ServerNode | undefined
  readonly shard: Shard | undefined
  /** The command that runs the node. */
  readonly storeCommand: 'backpack start' | 'backpack serve'
  /** The node's directory as a shell word, or a placeholder. */
  readonly storeDirectory: string
  /** Returns a command of `backpack` or `backpack-cluster` in backticks. On a server, it has the option `--file`. */
  readonly command: (words: string) => string
  readonly replaceDisk: (option?: '--force') => string
  readonly rewindFromBackup: string
}

export type Remedy = string | ((situation: Situation) => string)

export function textOf(remedy: Remedy, situation: Situation): string {
  return typeof remedy === 'string' ? remedy : remedy(situation)
}

export function situationOf(alarm: Partial<RaisedAlarm>, facts: RemedyFacts): Situation {
  const { setup, servers, shards, dataDirectory } = facts.model
  const node = servers.get(alarm.node ?? '')
  const program = programFor(facts.model)
  // Any member may send the alert, so its text has neither the sender's data directory nor its backup target.
  const file =
    setup === 'server' && dataDirectory !== undefined ? ` --file ${shellWord(resolve(dataDirectory))}` : ''
  const backups = setup === 'server' ? (facts.backups ?? []) : []
  const [latest] = backups.toSorted((one, other) => (other.succeededAtMs ?? 0) - (one.succeededAtMs ?? 0))
  const command = (words: string) => `\`${program} ${words}${file}\``

  const directory = node?.machine?.directory ?? node?.localDirectory
  const storeDirectory = directory === undefined ? 'DISK' : shellWord(resolve(dataDirectory ?? '', directory))
  const runsAlone = node !== undefined && directory === undefined
  const places = runsAlone ? `${shellWord(node.url)} NEW_PLACE` : `${storeDirectory} EMPTY_DIRECTORY`
  return {
    setup,
    alarm,
    facts,
    node,
    shard: shards.get(alarm.shard ?? ''),
    storeCommand: runsAlone ? 'backpack serve' : 'backpack start',
    storeDirectory,
    command,
    replaceDisk: (option) => command(`disk replace ${places}${option === undefined ? '' : ` ${option}`}`),
    rewindFromBackup: command(
      `rewind BUCKET --to now --from-backup ${argumentsOfTarget(latest?.target ?? 'TARGET')}`,
    ),
  }
}

/** An off-site target is recorded as `s3://bucket/folder/ at HOST`. */
function argumentsOfTarget(target: string): string {
  const location = /^(s3:.*) at \S+$/.exec(target)?.[1]
  return location === undefined
    ? shellWord(target)
    : `${shellWord(location)} --s3-endpoint URL --backup-key-file FILE`
}

/** A situation of which only the setup is known. */
export function generalSituation(setup: Setup): Situation {
  const facts: RemedyFacts = {
    model: { setup, servers: new Map(), shards: new Map(), daemons: [], problems: [] },
    node: () => ({ isUp: true, downSinceMs: undefined, figures: undefined }),
  }
  return situationOf({}, facts)
}
