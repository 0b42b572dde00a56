import * as z from 'zod'

const prefix = z
  .string()
  .regex(
    /^[^*?/][^*?]*$/,
    'must be the beginning of a key, such as public/, without * or ? or a leading slash. For public objects in many folders, use `bucket object-acls`',
  )
export const prefixesArgument = z.preprocess((given) => [given ?? []].flat(), z.array(prefix))
