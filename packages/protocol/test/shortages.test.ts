import { expect, test } from 'vitest'
import { ClusterError } from '../src/errors.js'
import { errorResponseOf } from '../src/headers/error-responses.js'
import { shortageOf } from '../src/shortages.js'

const failure = (code: string, syscall = 'open') =>
  Object.assign(new Error(`${code}: /secret`), { code, syscall })

test.each([
  [failure('EMFILE'), 'file descriptors'],
  [failure('ENFILE'), 'file descriptors'],
  [failure('ENOMEM'), 'memory'],
  [Object.assign(failure('EMFILE'), { code: 'ERR_WORKER_INIT_FAILED' }), 'file descriptors'],
  [new RangeError('Array buffer allocation failed'), 'memory'],
  [failure('EAGAIN', 'spawn /usr/bin/node'), 'processes'],
  [failure('EAGAIN', 'read'), undefined],
  [failure('ENOSPC'), undefined],
  [new RangeError('Invalid array length'), undefined],
  [null, undefined],
])('%s is a shortage of %s', (error, resource) => {
  expect(shortageOf(error)).toBe(resource)
  expect(shortageOf(new Error('wrapped', { cause: error }))).toBe(resource)
})

test('the response names the shortage, not the step at which it occurred', () => {
  const error = new ClusterError('SPOOL_FAILED', 'The spool directory cannot be used', {
    cause: failure('EMFILE'),
  })
  expect(errorResponseOf(error)).toMatchObject({
    status: 503,
    code: 'OUT_OF_RESOURCES',
    error: 'The server is out of file descriptors: try again',
    headers: { 'Retry-After': '1' },
  })
})
