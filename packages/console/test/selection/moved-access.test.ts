import { expect, test } from 'vitest'
import { describeMovedAccess } from '../../src/selection/moved-access.js'

function rename(bucket: Parameters<typeof describeMovedAccess>[0], from: string, to: string): string {
  return describeMovedAccess(bucket, [{ key: from, isPrefix: from.endsWith('/') }], { from, to }).join()
}

test.each([
  ['own/a', 'shop/a', 'Opens: anybody may read what moves to "shop/a"'],
  ['logo*', 'logo', 'Opens: anybody may read what moves to "logo"'],
  ['own/', 'blog/', 'Opens: anybody may read what moves to "blog/posts/*"'],
  ['blog/', 'old/', 'Closes: strangers can no longer read what moves to "old/posts/*"'],
  ['shop/a/', 'blog/posts/a/', ''],
  ['own/a', 'logo2', ''],
])('a move from %s to %s says what opens and closes', (from, to, text) => {
  expect(rename({ publicObjects: ['shop/*', 'blog/posts/*', 'logo'] }, from, to)).toBe(text)
  expect(rename({ publicObjects: ['*'] }, from, to)).toBe('')
})

test('a move can open variants', () => {
  const publicVariants = { variants: [], widths: [400], qualities: [], ratios: [], prefixes: ['shop/'] }
  expect(rename({ publicObjects: [], publicVariants }, 'a', 'shop/a')).toContain('anybody may get variants')
})
