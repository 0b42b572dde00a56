import { expect, test } from 'vitest'
import { localEntry } from '../../src/edit/plans/servers.js'

test('the new stores of two servers get different ports, and none gets a port of its own server', () => {
  const entry = localEntry(new Map(), '/mnt/a')
  expect(localEntry(new Map(), '/mnt/b').port).not.toBe(entry.port)
  expect(localEntry(new Map([['1', entry]]), '/mnt/a').port).not.toBe(entry.port)
})
