import { expect, test } from 'vitest'
import { routeNames } from '../../../../coordinator/src/api/s3/routes.js'
import { operations } from './operations.js'

test('the access table has an entry for every route of S3, and for no other', () => {
  const covered = operations.map(({ route }) => route).filter((route) => !/^(?:console|other) /.test(route))
  expect(new Set(covered)).toEqual(new Set(routeNames))
})
