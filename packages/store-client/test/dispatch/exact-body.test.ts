import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { httpNode } from '../listening-node.js'
import { openClient } from '../open-client.js'

test.each([
  { title: 'more pieces', pieces: ['hello', ' world'] },
  { title: 'a longer piece', pieces: ['hello world'] },
  { title: 'too little', pieces: ['he', 'l'] },
])('no node gets a complete body of a source with $title than was announced', async ({ pieces }) => {
  let complete = 0
  const node = await httpNode((request, response) => {
    request.on('error', () => undefined)
    request.resume().on('end', () => {
      complete++
      response.writeHead(201).end()
    })
  })
  const body = () => Readable.from(pieces.map((piece) => Buffer.from(piece)))
  const put = openClient().put(node, '/a', body, { sizeBytes: 5, contentType: undefined })
  await expect(put).rejects.toMatchObject({ code: 'COPY_DAMAGED' })
  await expect.poll(() => node.ended()).toBe(node.connections())
  expect(complete).toBe(0)
})
