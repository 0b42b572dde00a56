// What the option schemas of programs share. Secrets are hidden as soon as they are parsed.
import * as z from 'zod'
import { Secret } from '@backpack/protocol'
import { type RedisAccess, parseSecret, SecretError } from '@backpack/system'

/** Checks that a schema has every option and no other. Readers only need the type of the options. */
export type ShapeOf<Options> = { [Name in keyof Options]-?: z.ZodType<unknown, Options[Name]> }

export interface RedisAccessOptions {
  /** The Redis ACL user. Default: the default user. */
  user?: string | undefined
  /** The Redis password. It is never logged. */
  password?: string | undefined
  /** Whether to connect over TLS. Default: true if `ca` is set. */
  tls?: boolean | undefined
  /** The certificate authorities to trust, as PEM. Default: those that Node trusts. */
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

/** 16 to 4,096 bytes. No message shows them. */
export const clusterSecretSchema = z.string('must be a string').transform((text, context): Secret => {
  try {
    return parseSecret(text, 'secret')
  } catch (error) {
    if (!(error instanceof SecretError)) throw error
    context.issues.push({ code: 'custom', message: error.message, input: undefined })
    return z.NEVER
  }
})
