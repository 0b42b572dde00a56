// How a command authenticates to Redis: by its options, else by its environment.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { readRedisAccess } from '../src/index.js'

afterEach(() => void vi.unstubAllEnvs())

function fileOf(text: string): string {
  const file = join(temporaryDirectory(), 'file')
  writeFileSync(file, text, { mode: 0o600 })
  return file
}

const certificate = '-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n'

function stub(variables: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(`BACKPACK_REDIS_${name}`, value)
}

test('without options and variables there is neither a password nor TLS', async () => {
  expect(await readRedisAccess()).toEqual({ user: undefined, password: undefined, tls: false, ca: undefined })
})

test('options take precedence over the environment', async () => {
  stub({ USER: 'env', PASSWORD: 'of env', TLS: '1', CA_FILE: fileOf(`${certificate}# env`) })
  const fromEnvironment = await readRedisAccess()
  expect(fromEnvironment).toMatchObject({ user: 'env', tls: true, ca: `${certificate}# env` })
  expect(fromEnvironment.password?.reveal()).toBe('of env')
  const given = await readRedisAccess({
    redisUser: 'me',
    redisPasswordFile: fileOf('x\n'),
    redisCaFile: fileOf(certificate),
  })
  expect(given).toMatchObject({ user: 'me', ca: certificate })
  expect(given.password?.reveal()).toBe('x')
  expect(await readRedisAccess({ redisTls: false })).toMatchObject({ tls: false, ca: undefined })
})

test('unusable settings are rejected with the reason', async () => {
  await expect(readRedisAccess({ redisUser: 'me' })).rejects.toThrow('needs --redis-password-file')
  const missing = '/does/not/exist'
  await expect(readRedisAccess({ redisPasswordFile: missing })).rejects.toThrow(/Redis password .*ENOENT/)
  await expect(readRedisAccess({ redisPasswordFile: fileOf('\n') })).rejects.toThrow('the file is empty')
  await expect(readRedisAccess({ redisCaFile: missing })).rejects.toThrow('ENOENT')
  await expect(readRedisAccess({ redisCaFile: fileOf('no PEM') })).rejects.toThrow('has no certificate')
  stub({ TLS: 'yes' })
  await expect(readRedisAccess()).rejects.toThrow('BACKPACK_REDIS_TLS: must be 1 or 0')
})
