// @module-tag chromium
import { expect, test } from 'vitest'
import { openConsole, tile, waitForFocus } from './console-page.js'

const count = 1_000
const nameOf = (number: number) => String(number).padStart(5, '0')

test('scrolling shows every object in order, in both directions, with few tiles and a bounded page', async () => {
  const { page, origin, open, press, complaints } = await openConsole()
  let next = 0
  const upload = async () => {
    while (next < count) await fetch(`${origin}/photos/${nameOf(next++)}`, { method: 'PUT', body: '' })
  }
  await Promise.all(Array.from({ length: 16 }, upload))
  await page.setViewportSize({ width: 1_280, height: 2_000 })
  // With smaller pages, fewer objects exceed what the console keeps in memory.
  await page.addInitScript(`{
    const { open } = XMLHttpRequest.prototype
    XMLHttpRequest.prototype.open = function (method, url) {
      open.call(this, method, url.replace(/max-keys=\\d+/, 'max-keys=100'))
    }
  }`)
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
  // All of them would take 167 rows of about 200 pixels.
  expect(down.heightMax).toBeLessThan(22_000)
  await page.getByRole('button', { name: 'Back to the start' }).waitFor()
  expect((await scrollTo(nameOf(0), -1_500)).seen).toEqual(names.toReversed())

  // Far down, other columns and a delete keep the place.
  await scrollTo(nameOf(800), 1_500)
  const topNumber = () =>
    page.evaluate<number>(
      `Number([...document.querySelectorAll('.tile')].find((tile) => tile.getBoundingClientRect().bottom > 0)?.title)`,
    )
  const top = await topNumber()
  await page.setViewportSize({ width: 390, height: 800 })
  await page.waitForFunction(`document.querySelector('.tiles').style.gridTemplateColumns.includes('(2,')`)
  await expect.poll(async () => Math.abs((await topNumber()) - top)).toBeLessThanOrEqual(6)
  await tile(page, nameOf(top + 6)).click()
  await press('Delete')
  await page.getByText('Delete this object?').waitFor()
  await press('Delete')
  await waitForFocus(tile(page, nameOf(top + 7)))
  await page.getByText('Deleted 1 object.').waitFor()
  await page.keyboard.press('Control+z')
  await tile(page, nameOf(top + 6)).waitFor()
  await press('Back to the start')
  await expect.poll(topNumber).toBe(0)
  expect(complaints).toEqual([])
})
