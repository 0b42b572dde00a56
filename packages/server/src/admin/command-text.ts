// The commands that another command suggests, ready to be pasted.
import type { RemovedBucket } from '@backpack/cluster-model'
import { showName } from '@backpack/command-line'
import { formatLocalTime, shellWord } from '@backpack/system'
import type { CoreArguments } from './cluster-options.js'

const namesakesMax = 5

/** With the options by which the present command has found the server or cluster. */
export function commandText(args: CoreArguments, words: readonly string[]): string {
  const { program = 'backpack-cluster', file, zookeeper, root, clusterSecretFile } = args
  const options = Object.entries({ file, zookeeper, root, 'cluster-secret-file': clusterSecretFile })
  const given = options.flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]))
  return showName([program, ...words, ...given].map(shellWord).join(' '))
}

export function folderText(bucket: string, prefix: string): string {
  return prefix === '' ? bucket : `${bucket}/${prefix}`
}

/** Names those that existed longest, because a client can create any number of short-lived ones. */
export function describeNamesakes(args: CoreArguments, namesakes: readonly RemovedBucket[]): string[] {
  return namesakes
    .toSorted((one, other) => other.removedAtMs - other.createdAtMs - (one.removedAtMs - one.createdAtMs))
    .slice(0, namesakesMax)
    .map(
      ({ name, namespace, createdAtMs, removedAtMs }) =>
        `Another bucket ${name} existed from ${formatLocalTime(createdAtMs)} to ${formatLocalTime(removedAtMs)}. ` +
        `To list its trash: ${commandText(args, ['trash', 'list', namespace])}`,
    )
}
