// Checks the options of `backpack-cluster nginx`, each by itself and all together.
import { pathArgument, capacityArgument, usageError, wholeNumberArgument } from '@backpack/command-line'
import { join, resolve } from 'node:path'
import {
  addressArgument,
  listenArgument,
  type NginxOptions,
  quotablePath,
  serverNameArgument,
} from './nginx-options.js'
import { type NginxTier, nginxTiers, systemCache, resizeSideMax } from './nginx-tiers.js'
import * as z from 'zod'

const validSecondsMax = 30 * 24 * 3600

function listOf<Item extends z.ZodType<unknown, string>>(item: Item) {
  return z
    .string()
    .optional()
    .transform((text) => (text === undefined ? [] : text.split(',').map((part) => part.trim())))
    .pipe(z.array(item).max(1_000))
}

const absolutePath = pathArgument.transform((path) => resolve(path)).pipe(quotablePath)

/** To be spread into the schema of the command. */
export const nginxShape = {
  tier: z.enum(nginxTiers),
  listen: listOf(listenArgument),
  serverName: listOf(serverNameArgument),
  caches: listOf(addressArgument),
  resizers: listOf(addressArgument),
  images: listOf(addressArgument),
  storage: listOf(addressArgument),
  cacheSize: capacityArgument,
  cacheValidSeconds: wholeNumberArgument({ min: 1, max: validSecondsMax }),
  sizes: listOf(wholeNumberArgument({ min: 1, max: resizeSideMax })).transform((sizes) =>
    [...new Set(sizes)].sort((one, other) => one - other),
  ),
  cacheDir: absolutePath.optional(),
  workDir: absolutePath.optional(),
  pidFile: absolutePath.optional(),
  imageFilterModule: quotablePath,
  output: pathArgument.transform((path) => resolve(path)).optional(),
  check: z.boolean(),
  watch: z.boolean(),
  reloadCommand: z.string().min(1, 'is empty').optional(),
}

const schema = z.object(nginxShape)

export type NginxArguments = z.output<typeof schema>

/** The address options that each tier accepts. It needs at least one of them. */
const upstreamOptions: Readonly<
  Record<NginxTier, readonly ('caches' | 'resizers' | 'storage' | 'images')[]>
> = {
  frontend: ['caches'],
  cache: ['resizers', 'storage', 'images'],
  resizer: ['storage'],
  storage: [],
}

/** Throws CliError for options that contradict each other. */
export function toNginxOptions(args: NginxArguments): NginxOptions {
  refuseContradictions(args)
  const { tier, listen, serverName, caches, resizers, storage, workDir } = args
  return {
    tier,
    listen,
    serverNames: serverName,
    caches,
    resizers,
    images: args.images,
    storage,
    cacheDirectory: args.cacheDir ?? (workDir === undefined ? systemCache : join(workDir, 'cache')),
    cacheSizeBytes: args.cacheSize,
    cacheValidSeconds: args.cacheValidSeconds,
    sizes: args.sizes,
    workDirectory: workDir,
    pidFile: args.pidFile,
    imageFilterModule: args.imageFilterModule === 'none' ? undefined : args.imageFilterModule,
  }
}

function refuseContradictions(args: NginxArguments): void {
  const { tier, watch, output, reloadCommand } = args
  const problems: string[] = []
  const wanted = upstreamOptions[tier]
  if (wanted.length > 0 && wanted.every((option) => args[option].length === 0)) {
    const options = wanted.map((option) => `--${option}`).join(' or ')
    problems.push(`The tier ${tier} needs ${options} host:port,host:port.`)
  }
  for (const option of ['caches', 'resizers', 'storage', 'images'] as const) {
    if (args[option].length > 0 && !wanted.includes(option)) {
      problems.push(`The tier ${tier} does not use --${option}.`)
    }
  }
  if (args.images.length > 0 && args.resizers.length + args.storage.length > 0)
    problems.push('Image servers serve originals, too: give --images without --resizers and --storage.')
  if (watch && output === undefined) problems.push('--watch needs --output, the file to keep up to date.')
  if (watch && tier !== 'storage') {
    problems.push(
      'Only the storage tier depends on the cluster configuration: --watch does not apply to the others.',
    )
  }
  if (reloadCommand !== undefined && !watch) problems.push('--reload-command is for --watch.')
  if (problems.length > 0) throw usageError(problems.join('\n'))
}
