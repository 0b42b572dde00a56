import { expect, test } from 'vitest'
import { Secret, secretMask } from '@backpack/protocol'
import { explainRedisError, redisLogin } from '../src/index.js'

test('a login has only what was given', () => {
  expect(redisLogin('a', {})).toEqual({})
  expect(redisLogin('a', { tls: false })).toEqual({})
  expect(redisLogin('::1', { tls: true })).toEqual({ tls: {} })
  expect(redisLogin('redis.test.', { tls: true })).toEqual({ tls: { servername: 'redis.test' } })
  expect(redisLogin('10.0.0.1', { user: 'u', password: new Secret('p'), ca: 'PEM' })).toEqual({
    username: 'u',
    password: 'p',
    tls: { ca: 'PEM' },
  })
})

test('the password is not shown when an old server echoes an unknown command', () => {
  const message = "ERR unknown command 'AUTH', with args beginning with: 'bob' 'open sesame'"
  const error = Object.assign(new Error(message), { command: { name: 'auth', args: ['bob', 'open sesame'] } })
  const { why, cause, isRejected } = explainRedisError(error, { password: new Secret('open sesame') })
  expect(isRejected).toBe(false)
  expect(why).toBe(`does not respond: ${message.replace('open sesame', secretMask)}`)
  expect(JSON.stringify({ ...cause })).toBe('{}')
})

test('a password that occurs as a word in the message does not hide the reason', () => {
  const error = new Error('WRONGPASS invalid username-password pair or user is disabled.')
  for (const text of ['WRONGPASS', 'password', 'A']) {
    expect(explainRedisError(error, { password: new Secret(text) }).why).toMatch(/^refuses the password of/)
  }
})

test.each([
  ['CERT_HAS_EXPIRED', /renew it/],
  ['ERR_TLS_CERT_ALTNAME_INVALID', /Use an address that the certificate names/],
  ['ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED', /tls-auth-clients no/],
  ['ERR_SSL_WRONG_VERSION_NUMBER', /use its TLS port/],
])('%s is an error that says what to do', (code, advice) => {
  const error = Object.assign(new Error('it failed'), { code })
  expect(explainRedisError(error, { tls: true })).toMatchObject({
    isRejected: true,
    why: expect.stringMatching(advice) as string,
  })
})
