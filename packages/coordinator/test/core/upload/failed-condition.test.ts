import { expect, test } from 'vitest'
import { smallS3 } from '../../api/s3/small-s3.js'

test('an upload whose condition fails after its body has arrived counts as refused, and frees its memory and its lock', async () => {
  const { coordinator, ask, metrics } = await smallS3()
  const bucket = coordinator.bucket('photos')
  async function* overtakenBody() {
    yield Buffer.from('slow')
    await bucket.put('cat', Buffer.from('fast'))
  }

  await expect(bucket.put('cat', overtakenBody(), { ifNoneMatch: '*' })).rejects.toMatchObject({
    code: 'PRECONDITION_FAILED',
  })

  const text = await metrics()
  expect(text).toMatch(/_files_refused_total 1$/m)
  expect(text).toMatch(/_uploads_under_way 0$/m)
  expect(text).toMatch(/_body_memory_bytes 0$/m)
  expect((await ask('GET /photos/cat')).text).toBe('fast')
  await bucket.put('cat', Buffer.from('next'), { ifMatch: '*' })
  expect((await ask('GET /photos/cat')).text).toBe('next')
})
