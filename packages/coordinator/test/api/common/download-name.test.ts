import { expect, test } from 'vitest'
import { attachmentNamed } from '../../../src/api/common/download-name.js'

test.each([
  ['cat.JPEG', 'image/jpeg', 'cat.JPEG'],
  ['cat.jpg', 'image/avif', 'cat.avif'],
  ['cat.HEIC', 'image/jpeg', 'cat.jpg'],
  ['cat v1.2', 'image/png', 'cat v1.2.png'],
  ['cat', 'image/webp', 'cat'],
])('the download %s of the type %s is named %s', (given, type, name) => {
  expect(attachmentNamed(given, type)).toBe(`attachment; filename="${name}"`)
})
