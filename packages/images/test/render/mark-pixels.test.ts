import { randomUUID } from 'node:crypto'
import { expect, test } from 'vitest'
import type { Limits } from '../../src/limits.js'
import { markPixels } from '../../src/render/mark-pixels.js'
import type { Mark } from '../../src/variant.js'

const limits = { madePixelsMax: 1e7, originalPixelsMax: 1e7, memoryBytesMax: 2 ** 30 } as Limits
const image = Buffer.from(
  '<svg xmlns="http://www.w3.org/2000/svg" width="100" height="2"><path d="M0 0h50v2H0" fill="red"/></svg>',
)
const newMark = (): Mark => ({
  image,
  position: 'center',
  size: 1,
  opacity: 0.5,
  tile: false,
  digest: randomUUID(),
})
const withoutFile = (mark: Mark) => ({ ...mark, image: Buffer.from('no image') })
const square = (side: number) => ({ width: side, height: side })

test('after one decoding, a mark is drawn at other sizes without its file, and does not fade', async () => {
  const mark = newMark()
  const first = await markPixels(mark, square(100), limits)
  for (const side of [50, 700, 2_048, 2_048]) {
    const { data, width } = await markPixels(withoutFile(mark), square(side), limits)
    expect([width, ...data.subarray(0, 4), data.at(-1)]).toEqual([side, 255, 0, 0, 128, 0])
  }
  expect(await markPixels(mark, square(100), limits)).toEqual(first)
})

test('a very large mark keeps its sharp edges', async () => {
  const { data } = await markPixels(newMark(), square(6_000), limits)
  expect([data[2_999 * 4 + 3], data[3_000 * 4 + 3]]).toEqual([128, 0])
})

test('with little memory, only the last mark is kept', async () => {
  const [one, other] = [newMark(), newMark()]
  const draw = (mark: Mark) => markPixels(mark, square(100), { ...limits, memoryBytesMax: 1 })
  for (const mark of [one, other, withoutFile(other)]) await draw(mark)
  await expect(draw(withoutFile(one))).rejects.toThrow('unsupported')
})
