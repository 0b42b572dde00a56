// The cluster's secret as an option of a program: a string that is hidden from then on.
import type { Secret } from '@backpack/protocol'
import { parseSecret, SecretError } from '@backpack/system'
import * as z from 'zod'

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
