import sharp from 'sharp'
import { expect, test } from 'vitest'
import { isSrgbProfile } from '../../src/decode/is-srgb-profile.js'

async function profileOf(name: string): Promise<Buffer> {
  const image = sharp({ create: { width: 1, height: 1, channels: 3, background: 'red' } })
  return (await sharp(await image.withIccProfile(name).png().toBuffer()).metadata()).icc as Buffer
}

test('a profile counts as sRGB by its colours, and not by its name', async () => {
  const srgb = await profileOf('srgb')
  // Red and green change places.
  const swapped = Buffer.from(srgb)
  swapped.write('gXYZ', srgb.indexOf('rXYZ'))
  swapped.write('rXYZ', srgb.indexOf('gXYZ'))
  const profiles = [srgb, swapped, await profileOf('p3'), srgb]
  expect(await Array.fromAsync(profiles, isSrgbProfile)).toEqual([true, false, false, true])
})
