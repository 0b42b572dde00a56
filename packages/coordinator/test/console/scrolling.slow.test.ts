// @module-tag chromium
import { expect, test } from 'vitest'
import { openConsole } from './console-page.js'

const count = 4_200
const nameOf = (number: number) => String(number).padStart(5, '0')

test('scrolling shows every object in order, in both directions, with few tiles and a bounded page', async () => {
  const { page, origin, open, complaints } = await openConsole()
  let next = 0
  const upload = async () => {
    while (next < count) await fetch(`${origin}/photos/${nameOf(next++)}`, { method: 'PUT', body: '' })
  }
  await Promise.all(Array.from({ length: 16 }, upload))
  await page.setViewportSize({ width: 1_280, height: 2_000 })
  await open('#bucket=photos')
  await page.getByTitle(nameOf(0)).waitFor()

  /** Scrolls by less than a screen in each frame, until the name is on screen. */
  const scrollTo = (name: string, step: number) =>
    page.evaluate<{ seen: string[]; tilesMax: number; heightMax: number }>(`(async () => {
      const seen = new Set()
      let [tilesMax, heightMax] = [0, 0]
      while (!seen.has('${name}')) {
        const tiles = [...document.querySelectorAll('.tile')]
        const visible = tiles.filter((tile) => tile.getBoundingClientRect().bottom > 0 && tile.getBoundingClientRect().top < innerHeight)
        for (const tile of ${step} > 0 ? visible : visible.reverse()) seen.add(tile.title)
        tilesMax = Math.max(tilesMax, tiles.length)
        heightMax = Math.max(heightMax, document.body.scrollHeight)
        scrollBy(0, ${step})
        for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame)
      }
      return { seen: [...seen], tilesMax, heightMax }
    })()`)
  const names = Array.from({ length: count }, (_, number) => nameOf(number))
  const down = await scrollTo(nameOf(count - 1), 1_500)
  expect(down.seen).toEqual(names)
  expect(down.tilesMax).toBeLessThan(120)
  // All of them would take 700 rows of about 200 pixels.
  expect(down.heightMax).toBeLessThan(110_000)
  await page.getByRole('button', { name: 'Back to the start' }).waitFor()
  expect((await scrollTo(nameOf(0), -1_500)).seen).toEqual(names.toReversed())
  expect(complaints).toEqual([])
})
