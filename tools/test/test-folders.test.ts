// Which folders of tests the tidy command reports.
import { expect, test } from 'vitest'
import { findStrayTestFolders } from '../tidy/test-folders.mjs'

const source = 'packages/store/src/engine/volume/volume.ts'

test.each([
  ['store.test.ts', 0],
  ['engine/options.test.ts', 0],
  ['engine/volume/scan.test.ts', 0],
  ['fixtures/images/cat.jpg', 0],
  ['volume/scan.test.ts', 1],
  ['engine/helpers/open.ts', 1],
])('test/%s has %i problems', (path, count) => {
  expect(findStrayTestFolders([source, `packages/store/test/${path}`])).toHaveLength(count)
})
