// How to log in at Redis, as an option of a program: its password is hidden from then on.
import { Secret } from '@backpack/protocol'
import type { RedisAccess } from '@backpack/system'
import * as z from 'zod'
import type { ShapeOf } from './shape-of.js'

export interface RedisAccessOptions {
  /** An ACL user. Undefined: the default user of Redis. */
  user?: string | undefined
  /** It is wrapped at once and never logged. */
  password?: string | undefined
  /** Connects over TLS. With `ca` that is the default. */
  tls?: boolean | undefined
  /** The certificates of the authorities to trust, as PEM. Default: those that Node trusts. */
  ca?: string | undefined
}

export const redisAccessSchema = z
  .strictObject({
    user: z.string().min(1).optional(),
    password: z
      .string('must be a string')
      .min(1)
      .transform((text) => new Secret(text))
      .optional(),
    tls: z.boolean().optional(),
    ca: z.string().min(1).optional(),
  } satisfies ShapeOf<RedisAccessOptions>)
  .refine(({ user, password }) => user === undefined || password !== undefined, 'a user needs a password')
  .transform((access): RedisAccess => access)
