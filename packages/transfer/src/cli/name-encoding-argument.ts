import * as z from 'zod'
import { nameDecoder } from '../sources/name-encoding.js'

export const nameEncodingArgument = z.string().transform((label, context) => {
  const decode = nameDecoder(label)
  if (decode !== undefined) return decode
  context.addIssue({ code: 'custom', message: 'must be an encoding from before UTF-8, such as latin1' })
  return z.NEVER
})
