import fs from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { HeldDescriptors } from '../../../src/tree/zookeeper/held-descriptors.js'

/** A connection that is lost and re-established a thousand times. */
test('the descriptor of a lost socket is reserved each time, without leaking descriptors', () => {
  const descriptors = new HeldDescriptors()
  onTestFinished(() => descriptors.release())
  let socket = fs.openSync('/dev/null', 'r')
  onTestFinished(() => fs.closeSync(socket))
  // Earlier tests of this process may have left gaps between the free descriptors.
  const next = Array.from({ length: 10 }, () => fs.openSync('/dev/null', 'r'))
  for (const descriptor of next) fs.closeSync(descriptor)
  const most = Math.max(...next)
  for (let losses = 0; losses < 1_000; losses++) {
    descriptors.note()
    fs.closeSync(socket)
    descriptors.hold()
    const lost = socket
    socket = fs.openSync('/dev/null', 'r')
    expect(socket).not.toBe(lost)
    expect(socket).toBeLessThan(most)
  }
})
