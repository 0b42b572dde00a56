import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { BatchedRequests } from '../../src/batches/batched-requests.js'

/** Stores that respond only when they are told to. */
function waitingStores() {
  const sent: string[] = []
  const { promise: responded, respond } = withRespond()
  const batched = new BatchedRequests<string>(async ({ id }, records) => {
    sent.push(`${id}: ${records.map(({ name }) => name).join(' ')}`)
    await responded
    return records.map(({ name }) => String(name))
  }, {})
  const request = (id: string, name: string, signal?: AbortSignal) =>
    batched.request(
      { id, url: id },
      {
        recordOf: () => ({ name }),
        alone: () => (sent.push(`${id}: ${name}`), responded.then(() => name)),
        signal,
      },
    )
  return { sent, request, respond }
}

function withRespond() {
  let respond = (): void => undefined
  const promise = new Promise<void>((resolve) => (respond = resolve))
  return { promise, respond }
}

test.each([
  { stores: ['A', 'B'], expected: ['A: 1', 'A: 2 3', 'A: 4'] },
  { stores: ['A', 'B', 'C', 'D'], expected: ['A: 1', 'A: 2 3 4'] },
])('with requests for $stores, the first store gets $expected', async ({ stores, expected }) => {
  const { sent, request, respond } = waitingStores()
  const results = [...stores.map((id) => request(id, '1')), request('A', '2'), request('A', '3')]
  await nextTurn()
  results.push(request('A', '4'))
  respond()
  expect((await Promise.all(results)).slice(-3)).toEqual(['2', '3', '4'])
  expect(sent.filter((line) => line.startsWith('A'))).toEqual(expected)
})

test('an aborted request is never sent, so its caller may reuse the body', async () => {
  const { sent, request, respond } = waitingStores()
  const late = new AbortController()
  const results = [request('A', '1'), request('A', '2', late.signal), request('A', '3'), request('A', '4')]
  late.abort()
  respond()
  expect((await Promise.allSettled(results))[1]).toMatchObject({ status: 'rejected' })
  expect(sent).toEqual(['A: 1', 'A: 3 4'])
})
