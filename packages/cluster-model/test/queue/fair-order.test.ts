import { expect, test } from 'vitest'
import { fairOrderOf } from '../../src/queue/redis/redis-servers.js'

const servers = ['127.0.0.1:13001', '127.0.0.1:13002', '127.0.0.1:13003']
const members = Array.from({ length: 9_000 }, (_, number) => `{"path":"/photos/${number}.jpg","to":"2"}`)

test('every server has one position in a member’s order, the same for every caller', () => {
  for (const member of members.slice(0, 100)) {
    const ranks = fairOrderOf(member, servers)
    expect([...ranks].sort()).toEqual([0, 1, 2])
    expect(fairOrderOf(member, [...servers].reverse())).toEqual([...ranks].reverse())
  }
})

test('each server comes first for about as many members', () => {
  const firsts = members.map((member) => fairOrderOf(member, servers).indexOf(0))
  for (const at of servers.keys()) {
    const share = firsts.filter((first) => first === at).length / members.length
    expect(share).toBeGreaterThan(0.3)
    expect(share).toBeLessThan(0.37)
  }
})

test('removing a server preserves the order of the others', () => {
  for (const member of members.slice(0, 100)) {
    const [one, two] = fairOrderOf(member, servers)
    const [oneLeft, twoLeft] = fairOrderOf(member, servers.slice(0, 2))
    expect((oneLeft as number) < (twoLeft as number)).toBe((one as number) < (two as number))
  }
})

test('an empty server list gives an empty order', () => {
  expect(fairOrderOf('x', [])).toEqual([])
})
