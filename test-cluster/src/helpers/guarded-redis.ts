// A real redis-server that requires a password, and serves TLS on a second port.
import { Redis } from 'ioredis'
import { readFileSync } from 'node:fs'
import { freePort } from '../servers/free-port.js'
import { RedisProcess } from '../servers/redis-process.js'
import { makeCertificate } from './make-certificate.js'
import { temporaryDirectory } from './temporary-directory.js'
import { onTestFinished } from 'vitest'

export interface GuardedRedis {
  readonly port: number
  readonly tlsPort: number
  /** Of the default user. */
  readonly password: string
  /** Has only the permissions that a daemon needs. */
  readonly user: { readonly name: string; readonly password: string }
  /** The certificate of the server's authority, and its file. */
  readonly ca: string
  readonly caFile: string
  /** A connection with all permissions. */
  readonly client: Redis
}

/** Runs until the test ends. */
export async function startGuardedRedis(): Promise<GuardedRedis> {
  const { certFile: caFile, keyFile } = makeCertificate(temporaryDirectory(), 'redis')
  const tlsPort = await freePort()
  const files = ['--tls-cert-file', caFile, '--tls-key-file', keyFile, '--tls-ca-cert-file', caFile]
  const args = ['--tls-port', String(tlsPort), ...files, '--tls-auth-clients', 'no']
  const redis = await RedisProcess.start({ args })
  const client = new Redis(redis.port, '127.0.0.1')
  onTestFinished(async () => {
    client.disconnect()
    await redis.close()
  })
  const password = 'of-the-default-user'
  const user = { name: 'backpack', password: 'of-backpack' }
  const rules = ['~*', '+@all', '-@admin', '-@dangerous', '+info']
  await client.call('ACL', 'SETUSER', user.name, 'on', `>${user.password}`, ...rules)
  await client.config('SET', 'requirepass', password)
  return { port: redis.port, tlsPort, password, user, ca: readFileSync(caFile, 'utf8'), caFile, client }
}
