// @module-tag chromium
import { expect, test } from 'vitest'
import { admin, openConsole, photo, withLogo } from './console-page.js'

/** To a browser, a video whose codec it lacks is the same as this WAV file: sound without a picture. */
const soundOnly = Buffer.concat([
  Buffer.from(
    '524946462420000057415645666d74201000000001000100401f0000401f0000010008006461746100200000',
    'hex',
  ),
  Buffer.alloc(8_192, 128),
])

test('on a phone, a mark is picked with a preview, each link says whether it has it, and a video without a picture says so', async () => {
  const { page, ask, open, signIn, complaints } = await openConsole({ ...admin, images: withLogo() })
  await page.setViewportSize({ width: 390, height: 800 })
  for (const key of ['public/a', 'b'])
    await ask('PUT', `/photos/${key}`, { body: await photo(), headers: { 'content-type': 'image/jpeg' } })
  await ask('PUT', '/photos/film', { body: soundOnly, headers: { 'content-type': 'video/mp4' } })
  const publish = (mark?: string) =>
    ask('POST', '/-/ui/setting?bucket=photos&name=variants', {
      body: JSON.stringify({ widths: [400], prefix: ['public/'], mark, signedOnly: false, off: false }),
    })
  expect(String((await publish('Logo')).body)).toContain('has no watermark Logo. Use logo')
  await publish()
  await open('#view=settings&bucket=photos')
  await signIn()
  await page.getByLabel('Watermark').selectOption('logo')
  const preview = page.getByRole('img', { name: 'A sample picture with the watermark logo' })
  await preview.waitFor()
  await page.locator('form', { has: preview }).getByRole('button', { name: 'Save' }).click()
  await page.getByText('with the watermark logo').first().waitFor()

  for (const key of ['public/a', 'b']) {
    await open(`#bucket=photos&object=${key}`)
    const fields = page.getByRole('dialog', { name: key, exact: true }).locator('.copy')
    await fields.first().getByText('With the watermark logo').waitFor()
    expect((await fields.first().boundingBox())?.y).toBeLessThan(700)
    const served: (boolean | number)[] = []
    for (const field of await fields.filter({ hasNotText: 'srcset' }).all()) {
      const { href, searchParams } = new URL(await field.getByRole('textbox').inputValue())
      const response = await fetch(href)
      const clean = await ask('GET', `/photos/${key}?w=${searchParams.get('w')}`)
      const hasWatermark = !clean.body.equals(Buffer.from(await response.arrayBuffer())) && response.ok
      expect(await field.textContent()).toContain(
        hasWatermark ? 'With the watermark' : 'Without the watermark',
      )
      served.push(response.ok ? hasWatermark : response.status)
    }
    expect(served).toEqual(key === 'b' ? [true, false, 403] : [true, false])
  }

  await open('#bucket=photos&object=film')
  await page.getByText('This browser cannot play the video').waitFor()
  expect(complaints).toEqual([])
})
