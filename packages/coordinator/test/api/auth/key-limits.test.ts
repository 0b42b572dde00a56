import { Secret } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { refusalOf } from '../../../src/api/auth/key-limits.js'

const key = { user: 'ann', token: new Secret('token'), prefix: 'users/ann/', write: true, noDelete: true }

test('the refusals that rclone, restic and tus meet name what works', () => {
  expect(refusalOf(key, 'read', 'users/ann')).toContain('end its name with the slash')
  expect(refusalOf(key, 'change', 'users/ann/locks/1')).toContain('needs a key without --no-delete')
})
