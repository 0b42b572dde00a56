import { messageOf } from '@backpack/protocol'
import * as z from 'zod'
import { parseVariantText } from '../api/images/parse-variant.js'

/** A query string such as `w=200&h=200&fit=crop`, or a name from `sizes`. Only the daemons know these names. */
export const variantArgument = z.string().superRefine((text, context) => {
  if (/^\d+$/.test(text)) return context.addIssue(`for a width, write w=${text}`)
  if (/^[\w-]{1,32}$/.test(text)) return
  try {
    parseVariantText(text)
  } catch (error) {
    context.addIssue(messageOf(error))
  }
})
