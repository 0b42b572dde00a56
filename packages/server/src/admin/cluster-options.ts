// Finds the cluster for a command: by its options, else by environment variables, else the embedded cluster in ./data.
import {
  type ClusterSnapshot,
  type ClusterTree,
  openTree,
  type TreeAddress,
  type ClusterWatch,
  watchCluster,
} from '@backpack/cluster-model'
import { CliError, readClusterSecret, usageError } from '@backpack/command-line'
import type { Secret } from '@backpack/protocol'
import { diskNamer } from '@backpack/coordinator/internal'
import { existsSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import * as z from 'zod'
import { openServerTree } from '../directory/server-tree.js'

const defaultRoot = '/backpack'
const modelFileName = 'cluster.json'
const embeddedFile = join('.', 'data', modelFileName)
const optional = z.string().min(1, 'needs a value').optional()

/** To be spread into the schema of every command. */
export const clusterShape = {
  zookeeper: optional,
  root: optional,
  file: optional,
  /** Not an option: `backpack` sets it when it runs a shared command. */
  program: z.literal('backpack').optional(),
}

const schema = z.object(clusterShape)

export type ClusterArguments = z.output<typeof schema>

/** Options take precedence over environment variables, and both over the file in ./data. */
export function clusterAddress(
  given: ClusterArguments,
  environment: NodeJS.ProcessEnv = process.env,
): TreeAddress {
  // `backpack` manages only servers, whatever cluster the environment names.
  if (given.program === 'backpack')
    return { file: modelFileOf(given.file ?? (environment['BACKPACK_FILE'] || dirname(embeddedFile))) }
  const fromOptions = addressOf(given)
  if (fromOptions !== undefined) return fromOptions
  const fromEnvironment = addressOf({
    zookeeper: environment['BACKPACK_ZOOKEEPER'] || undefined,
    root: given.root ?? (environment['BACKPACK_ROOT'] || undefined),
    file: environment['BACKPACK_FILE'] || undefined,
  })
  if (fromEnvironment !== undefined) return fromEnvironment
  if (existsSync(embeddedFile)) return { file: embeddedFile }
  throw usageError(
    `Which cluster? Give --zookeeper host:port [--root ${defaultRoot}], or --file with the data directory of backpack start (./${embeddedFile} does not exist).`,
  )
}

function addressOf({ zookeeper, root, file }: ClusterArguments): TreeAddress | undefined {
  if (zookeeper !== undefined && file !== undefined) {
    throw usageError('A cluster is configured either in ZooKeeper or in a file, but both are given.')
  }
  if (zookeeper !== undefined) return { zookeeper, root: root ?? defaultRoot }
  return file === undefined ? undefined : { file: modelFileOf(file) }
}

function modelFileOf(path: string): string {
  return existsSync(path) && statSync(path).isDirectory() ? join(path, modelFileName) : path
}

/** The secret from the option, else from the environment, else the one that `backpack start` stores beside the model. */
export async function clusterSecretOf(
  given: ClusterArguments & { readonly clusterSecretFile?: string | undefined },
): Promise<Secret | undefined> {
  const secret = await readClusterSecret(given.clusterSecretFile)
  if (secret !== undefined) return secret
  const address = clusterAddress(given)
  const file = 'file' in address ? join(dirname(address.file), 'cluster-secret') : undefined
  return file !== undefined && existsSync(file) ? readClusterSecret(file) : undefined
}

/** For `backpack`, which shows a store as a disk with its path. `backpack-cluster` keeps the ids, which its commands take. */
export function storeNamer(given: ClusterArguments, snapshot: ClusterSnapshot): (message: string) => string {
  const address = clusterAddress(given)
  return given.program === 'backpack' && 'file' in address
    ? diskNamer(snapshot, dirname(address.file))
    : (message) => message
}

export function describeAddress(address: TreeAddress): string {
  return 'file' in address ? address.file : `${address.zookeeper}${address.root}`
}

/** Calls `work` with the tree, and afterwards always closes the tree and its session. */
export async function withCluster<Result>(
  given: ClusterArguments,
  work: (tree: ClusterTree, address: TreeAddress) => Promise<Result>,
): Promise<Result> {
  const address = clusterAddress(given)
  if ('file' in address && !existsSync(address.file)) {
    throw new CliError(`${address.file} does not exist.`, {
      advice: '`backpack start <directory>` creates it. Give that directory with --file.',
    })
  }
  const tree = await ('file' in address ? openServerTree(address.file) : openTree(address))
  try {
    return await work(tree, address)
  } finally {
    await tree.close()
  }
}

/** Like withCluster(), with a watch of the model. Throws MODEL_MISSING if the cluster is not initialised. */
export function withWatch<Result>(
  given: ClusterArguments,
  work: (watch: ClusterWatch, tree: ClusterTree, address: TreeAddress) => Promise<Result>,
): Promise<Result> {
  return withCluster(given, async (tree, address) => {
    const watch = await watchCluster(tree, { mustExist: true })
    try {
      return await work(watch, tree, address)
    } finally {
      watch.close()
    }
  })
}
