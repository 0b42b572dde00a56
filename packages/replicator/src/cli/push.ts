// Queues one copy by hand, as in 2013.
import { addressListSchema } from '@backpack/cluster-model'
import { parseArguments, printLine, readRedisAccess } from '@backpack/command-line'
import * as z from 'zod'

const idPattern = /^[A-Za-z0-9_-]{1,32}$/
const idMessage = 'must be the id of a store'

const schema = z.object({
  redisServers: addressListSchema,
  redisKey: z.string().min(1, 'must be the key of the queue'),
  from: z
    .string()
    .transform((text) => text.split(',').map((id) => id.trim()))
    .pipe(z.array(z.string().regex(idPattern, 'must be ids of stores, with commas between')).min(1)),
  to: z.string().regex(idPattern, idMessage),
  path: z
    .string()
    .startsWith('/', 'must begin with a slash')
    .min(2, 'must be / and a name')
    .transform(asTarget),
})

export async function runPush([
  ,
  ,
  redisServers,
  redisKey,
  from,
  to,
  path,
]: readonly string[]): Promise<void> {
  const checked = parseArguments(schema, { redisServers, redisKey, from, to, path })
  // The Redis client loads slowly, so it is loaded only after the arguments were accepted.
  const { pushCopy } = await import('./push-copy.js')
  await pushCopy({ ...checked, access: await readRedisAccess() })
  printLine('Pushed!')
}

/** Encodes what a request target cannot contain. What is already encoded stays so. */
function asTarget(path: string): string {
  return path.toWellFormed().replace(/[^\u0021-\u007e]+/gu, (part) => encodeURIComponent(part))
}
