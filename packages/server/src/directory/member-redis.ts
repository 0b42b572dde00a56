// How a member logs in to Redis. Its data directory records that, so that commands need only --file.
import type { Member } from '@backpack/cluster-model'
import { readSecret, type RedisAccess, replacePrivateFile } from '@backpack/system'
import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { dataFiles } from './data-directory.js'

/** Throws SecretError. */
export async function readMemberRedis(
  directory: string,
  { redis }: Pick<Member, 'redis'>,
): Promise<RedisAccess> {
  const file = join(directory, dataFiles.redisPassword)
  if (!existsSync(file)) return redis
  return {
    ...redis,
    password: await readSecret({ file, environment: undefined, noun: 'Redis password', bytesMin: 1 }),
  }
}

/** Saves the password, and returns the rest for the member's file. */
export async function keepMemberRedis(
  directory: string,
  { password, ...redis }: RedisAccess,
): Promise<Member['redis']> {
  const file = join(directory, dataFiles.redisPassword)
  const recorded = await readMemberRedis(directory, { redis }).catch(() => undefined)
  if (password === undefined) await rm(file, { force: true })
  else if (password.reveal() !== recorded?.password?.reveal())
    await replacePrivateFile(file, `${password.reveal()}\n`)
  return redis
}
