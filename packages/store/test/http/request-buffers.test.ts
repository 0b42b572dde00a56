// Uploads share memory one after another, so each must be stored before the next one gets it.
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { expect, test } from 'vitest'
import { runDaemon } from '../helpers/daemon.js'

test('many concurrent uploads keep their own bytes', async () => {
  const { store, port } = await runDaemon()
  const bodyOf = (number: number) => Buffer.alloc(10 + number * 100, `${number} `)
  const numbers = Array.from({ length: 400 }, (_, number) => number)
  await Promise.all(
    Array.from({ length: 16 }, async (_, worker) => {
      for (const number of numbers.filter((each) => each % 16 === worker)) {
        const body = bodyOf(number)
        const head = `PUT /${number} HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\n\r\n`
        expect((await requestOnce(port, Buffer.concat([Buffer.from(head), body]))).status).toBe(201)
      }
    }),
  )
  for (const number of numbers) {
    expect((await store.get(String(number)))?.data.equals(bodyOf(number))).toBe(true)
  }
})
