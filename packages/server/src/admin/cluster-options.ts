// Finds the cluster for a command: by its options, else by environment variables, else the embedded cluster in ./data.
import { readMemberFile, type TreeAddress } from '@backpack/cluster-model'
import {
  clusterSecretVariable,
  pathArgument,
  readClusterSecret,
  readRedisAccess,
  type RedisAccessArguments,
  redisAccessArguments,
  usageError,
} from '@backpack/command-line'
import type { Secret } from '@backpack/protocol'
import { readSecret, type RedisAccess } from '@backpack/system'
import { existsSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import * as z from 'zod'
import { readMemberRedis } from '../directory/member-redis.js'

const defaultRoot = '/backpack'
const modelFileName = 'cluster.json'
const embeddedFile = join('.', 'data', modelFileName)
const optional = z.string().min(1, 'needs a value').optional()

/** To be spread into the schema of every command. */
export const clusterShape = {
  zookeeper: optional,
  root: optional,
  file: optional,
  clusterSecretFile: pathArgument.optional(),
  /** Not an option: `backpack` sets it when it runs a shared command. */
  program: z.literal('backpack').optional(),
}

const schema = z.object(clusterShape)

export type ClusterArguments = z.output<typeof schema>

/** To be spread into the schema of a command that works on the stores. */
export const coreShape = {
  ...redisAccessArguments,
  ...clusterShape,
}

export type CoreArguments = z.output<z.ZodObject<typeof coreShape>>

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

/** Undefined for a cluster that is given by its ZooKeeper. */
export function dataDirectoryOf(given: ClusterArguments): string | undefined {
  const address = clusterAddress(given)
  return 'file' in address ? dirname(address.file) : undefined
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
export async function clusterSecretOf(given: ClusterArguments): Promise<Secret | undefined> {
  const secret = await readClusterSecret(given.clusterSecretFile)
  if (secret !== undefined) return secret
  const address = clusterAddress(given)
  const file = 'file' in address ? join(dirname(address.file), 'cluster-secret') : undefined
  return file !== undefined && existsSync(file) ? readClusterSecret(file) : undefined
}

/** For ZooKeeper. It prints no warning, because a command that also works on the stores would print it twice. */
export function loginSecretOf(given: ClusterArguments): Promise<Secret | undefined> {
  const source = {
    file: given.clusterSecretFile,
    environment: process.env[clusterSecretVariable],
    noun: 'cluster secret',
  }
  return readSecret(source).catch(() => readClusterSecret(source.file))
}

/** A member's directory records it. Options take precedence over that, and the environment does not. */
export async function redisAccessOf(given: ClusterArguments & RedisAccessArguments): Promise<RedisAccess> {
  const access = await readRedisAccess(given)
  const address = clusterAddress(given)
  const member = 'file' in address ? readMemberFile(address.file) : undefined
  const isGiven = (given.redisPasswordFile ?? given.redisTls ?? given.redisCaFile) !== undefined
  return member === undefined || isGiven || !('file' in address)
    ? access
    : readMemberRedis(dirname(address.file), member)
}

export function describeAddress(address: TreeAddress): string {
  return 'file' in address ? address.file : `${address.zookeeper}${address.root}`
}
