// An upload may begin while the previous request is in flight. Its bytes are buffered, and must all be stored intact.
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'

test.each(['coordinator', 'store'])('pipelined uploads are stored intact: %s', async (to) => {
  const cluster = await smallCluster()
  const node = cluster.node('11')
  // The rest of the second body is longer than one read, about as long, or shorter.
  for (const sizeBytes of [2_000_000, 200_000, 131_000, 70_000]) {
    const client = await RawConnection.open(to === 'store' ? node.port : cluster.port)
    const bodies = [100_000, sizeBytes, sizeBytes, 10].map((length) => randomBytes(length))
    const requests = bodies.flatMap((body, at) => [
      Buffer.from(`PUT /${sizeBytes}-${at} HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\n\r\n`),
      body,
    ])
    client.write(Buffer.concat(requests))
    for (const [at, body] of bodies.entries()) {
      const name = `${sizeBytes}-${at}`
      expect((await client.read())?.status, name).toBe(to === 'store' ? 201 : 200)
      expect((await node.read(name))?.equals(body), name).toBe(true)
    }
  }
})
