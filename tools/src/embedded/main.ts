// What `npm start` runs: the command line around the embedded cluster.
import { isReachable } from '@backpack/protocol'
import {
  CliError,
  clusterSecretOption,
  exitCodes,
  imageArguments,
  imageOptions,
  imageOptionsOf,
  listenPortArgument,
  parseArguments,
  pathArgument,
  printNote,
  readClusterSecret,
  runCommand,
  showName,
  sizeArgument,
  storeArguments,
  storeOptions,
  storeSettingsOf,
} from '@backpack/command-line'
import { once } from 'node:events'
import { pino } from 'pino'
import yargs from 'yargs'
import * as z from 'zod'
import { type EmbeddedCluster, type EmbeddedOptions, startEmbedded } from './embedded-cluster.js'

const schema = z.object({
  directory: pathArgument,
  host: z.string().min(1),
  port: listenPortArgument,
  s3Port: listenPortArgument.optional(),
  imagesPort: listenPortArgument.optional(),
  ...imageArguments,
  storePort: listenPortArgument,
  capacity: sizeArgument.optional(),
  ...storeArguments,
  clusterSecretFile: pathArgument.optional(),
  logLevel: z.enum(['debug', 'info', 'warn', 'error', 'silent']),
})

/** Runs with `argv` (as process.argv) and sets the process's exit code. */
export async function runEmbedded(argv: readonly string[]): Promise<void> {
  const cli = yargs(argv.slice(2))
    .scriptName('npm start --')
    .locale('en')
    .command(
      '$0 [directory]',
      'A whole cluster in one process: two stores, coordinator, replicator.',
      (command) =>
        command
          .positional('directory', {
            type: 'string',
            default: './data',
            describe: 'The data directory',
          })
          .options({
            host: {
              type: 'string',
              default: '127.0.0.1',
              describe: 'The address that the coordinator listens on',
            },
            port: {
              type: 'string',
              default: '12001',
              describe: 'The port for the plain API; 0 picks a free one',
            },
            's3-port': {
              type: 'string',
              describe: 'The port for S3, resized images and the console; default: --port plus 1 (12002)',
            },
            'images-port': {
              type: 'string',
              describe: 'The port for resized images only; default: --port plus 2 (12003)',
            },
            ...imageOptions,
            'store-port': {
              type: 'string',
              default: '12011',
              describe: 'The port of the first store; the second uses the next; 0 picks free ones',
            },
            capacity: {
              type: 'string',
              describe: 'The capacity of the shard when it is created, such as 100gb',
            },
            ...storeOptions,
            'keep-deleted': {
              type: 'string',
              describe:
                'Keep deleted and overwritten photos for this long (12h, 30d); default: the last setting, or 7d in a new directory',
            },
            durability: {
              choices: ['sync', 'os'],
              default: 'sync',
              describe: storeOptions.durability.describe,
            },
            ...clusterSecretOption,
            'log-level': {
              choices: schema.shape.logLevel.options,
              default: 'warn',
              describe: 'Log JSON to standard output at this level and above',
            },
          })
          .example([
            ['$0', 'On ./data, with S3 and the console at http://127.0.0.1:12002/'],
            [
              '$0 /var/photos --port 80 --host 0.0.0.0',
              'Use another directory, and listen on all interfaces',
            ],
          ]),
      (given) => runCommand((signal) => serve(parseArguments(schema, given), signal)),
    )
    .strict()
    .parserConfiguration({ 'parse-numbers': false, 'parse-positional-numbers': false })
    .version(false)
    .exitProcess(false)
    .showHelpOnFail(false)
    .fail(false)
  try {
    await cli.parseAsync()
  } catch (error) {
    printNote((error as Error).message)
    printNote('See: npm start -- --help')
    process.exitCode = exitCodes.usage
  }
}

async function serve(
  { directory, logLevel, capacity, clusterSecretFile, ...settings }: z.output<typeof schema>,
  signal: AbortSignal,
): Promise<number> {
  // LevelDB gives its files the mode that the umask allows.
  process.umask(0o077)
  const clusterSecret = await readClusterSecret(clusterSecretFile)
  const log = pino({ level: logLevel })
  const onFatal = (error: Error) => {
    log.fatal({ err: error }, 'a store cannot continue')
    printNote(`The cluster is stopping after a fatal error in a store: ${error.message}`)
    process.exit(exitCodes.internal)
  }
  const cluster = await start({
    directory,
    capacityBytes: capacity,
    clusterSecret,
    log,
    onFatal,
    images: imageOptionsOf(settings),
    store: { ...storeSettingsOf(settings), keepDeletedMs: undefined, eraseAfterMs: undefined },
    retention: { keepDeletedMs: settings.keepDeleted, eraseAfterMs: settings.eraseAfter },
    ...settings,
  })
  announce(cluster, { directory, host: settings.host })
  if (isReachable(settings.host)) {
    printNote(
      `Warning: anyone who can reach ${settings.host} on this port can read, add and delete every photo.`,
    )
  }
  cluster.onAlarms(({ begun, ended }) => {
    for (const { message, remedy } of begun) printNote(`Problem: ${showName(message)}. ${remedy}`)
    for (const { message } of ended) printNote(`Resolved: ${showName(message)}.`)
  })
  if (!signal.aborted) await once(signal, 'abort')
  await cluster.close()
  return exitCodes.done
}

async function start(options: EmbeddedOptions): Promise<EmbeddedCluster> {
  try {
    return await startEmbedded(options)
  } catch (cause) {
    const { code, port } = cause as NodeJS.ErrnoException & { port?: number }
    if (code !== 'EADDRINUSE') throw cause
    throw new CliError(`Port ${port ?? options.port} is in use by another program.`, {
      advice:
        'Stop that program (`ss -ltnp` shows it), or choose others: npm start -- --port 12101 --store-port 12111',
      cause,
    })
  }
}

function announce(
  { url, s3Url, imagesUrl, notes, openBuckets, storeUrls, queuedAtStart }: EmbeddedCluster,
  { directory, host }: { directory: string; host: string },
): void {
  const everywhere = host === '0.0.0.0' || host === '::'
  const nearOf = (address: string) =>
    everywhere ? `http://127.0.0.1:${new URL(address).port || '80'}/` : address
  const near = nearOf(url)
  printNote(`Serving ${directory} at ${url} (one shard on two stores: ${storeUrls.join(' ')})`)
  if (queuedAtStart > 0) printNote(`Copies still queued from the previous run: ${queuedAtStart}`)
  printNote(`S3: ${s3Url}${openBuckets.length === 0 ? '' : ` (open to any key: ${openBuckets.join(', ')})`}`)
  if (openBuckets.length > 0) {
    const photo = `${nearOf(s3Url)}${openBuckets[0]}/sample.jpg`
    printNote(`Try it: curl -T docs/sample.jpg ${photo} && curl -o small.jpg '${photo}?w=400'`)
  }
  printNote(`Console: ${nearOf(s3Url)}-/ui`)
  for (const note of notes) printNote(note)
  printNote(`Plain API: curl -X PUT --data 'hello' '${near}hello.txt' && curl '${near}1:hello.txt'`)
  const picture = openBuckets.length > 0 ? `${openBuckets[0]}/sample.jpg` : '1:sample.jpg'
  printNote(`Resized: ${nearOf(imagesUrl)}${picture}?w=400`)
  printNote('Ctrl-C stops it.')
}
