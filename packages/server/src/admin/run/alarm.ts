// `alarm test` and `alarm dismiss`.
import {
  findUnreadableRecords,
  forgetDroppedOptions,
  ignoreUnreadable,
  type MassDeletion,
  massDeletionCodec,
  nameOfStore,
  processActor,
  readCopyRecord,
  readDroppedOptions,
  readIfValid,
  treePaths,
  withAudit,
  writeNode,
} from '@backpack/cluster-model'
import { CliError, parseArguments, printJson, printLine, printNote, showName } from '@backpack/command-line'
import { messageOf } from '@backpack/protocol'
import { dirname, resolve } from 'node:path'
import * as z from 'zod'
import { whyAbsent } from '../../disks/inspect-disk.js'
import { clusterShape } from '../cluster-options.js'
import { coordinatorUrls } from '../coordinator-urls.js'
import { dismissDoubts } from '../disks/accept-disks.js'
import { requestJson } from '../request-json.js'
import { readConfiguration, type Server, withServer } from '../with-server.js'

/** The coordinator waits 30 s for the receiver. */
const testMsMax = 35_000

const testSchema = z.object({ json: z.boolean(), ...clusterShape })
const resultSchema = z.object({
  outcome: z.enum(['sent', 'failed', 'no-url']),
  reason: z.string().optional(),
})

/** The running coordinator sends the alert, so that its own URL and its own network are tested. */
export async function runAlarmTest(given: unknown, signal: AbortSignal): Promise<void> {
  const { json, ...args } = parseArguments(testSchema, given)
  const snapshot = await readConfiguration(args)
  const daemon = snapshot.setup === 'daemons' ? '`backpack-coordinator`' : '`backpack start`'
  const urls = coordinatorUrls(snapshot)
  const where = snapshot.dataDirectory === undefined ? '' : ` in ${snapshot.dataDirectory}`
  let problem = urls.length === 0 ? `${daemon} is not running${where}` : `${daemon} has no URL for alerts`
  for (const url of urls) {
    const request = {
      url,
      path: '/-/alerts/test',
      body: {},
      signWith: snapshot,
      timeoutMs: testMsMax,
      signal,
    }
    const result = await requestJson(resultSchema, request).catch((error: unknown) => {
      signal.throwIfAborted()
      problem = `${daemon} at ${url} did not take the request: ${messageOf(error)}`
    })
    if (result?.outcome === 'failed')
      throw new CliError(`The test alert was not delivered. ${showName(result.reason ?? '')}.`, {
        advice: `Check the URL, the format and the authorization. After a change, restart ${daemon}.`,
      })
    if (result?.outcome === 'sent')
      return json ? printJson({ sent: true }) : printLine('The receiver has accepted the test alert.')
  }
  throw new CliError(`No alert was sent, because ${showName(problem)}.`, {
    advice: `Run ${daemon} with --alert-url-file FILE, or with BACKPACK_ALERT_URL.`,
  })
}

const dismissSchema = z.object({
  bucket: z.string(),
  always: z.boolean(),
  force: z.boolean().default(false),
  json: z.boolean(),
  ...clusterShape,
})

export function runAlarmDismiss(given: unknown): Promise<void> {
  const { bucket, always, force, json, ...args } = parseArguments(dismissSchema, given)
  return withServer(args, async (server) => {
    const { tree } = server
    // The name of a bucket has no capitals.
    if (bucket === 'OPTIONS_DROPPED') return acceptDroppedOptions(server, { json })
    if (bucket === 'NODE_PUT_BACK') return dismissDoubts(server, { json })
    if (bucket.startsWith('/')) return discardRecord(server, bucket, { force, json })
    const own = (await server.watch()).snapshot.buckets.get(bucket)?.namespace
    // The alarm may be for a bucket of that name that has been removed.
    const records = new Map<string, MassDeletion | undefined>(own === undefined ? [] : [[own, undefined]])
    for (const namespace of (await tree.children(treePaths.massDeletions)) ?? []) {
      const record = await readIfValid(tree, `${treePaths.massDeletions}/${namespace}`, massDeletionCodec)
      if (record?.bucket === bucket) records.set(namespace, record)
    }
    if (records.size === 0)
      throw new CliError(`There is no bucket ${showName(bucket)}.`, {
        advice: '`status` names the bucket of each alarm.',
      })
    const dismissed = [...records.values()].some((record) => record?.found !== undefined)
    const event = { action: 'alarm-dismissed', bucket, details: { always } }
    await withAudit(tree, { actor: processActor('command'), events: [event], onWarning }, async () => {
      const settled = { bucket, settledUntilMs: Date.now(), isIgnored: always }
      for (const [namespace, record] of records) {
        const data = massDeletionCodec.encode({ ...settled, format: 2, threshold: record?.threshold })
        await writeNode(tree, `${treePaths.massDeletions}/${namespace}`, data)
      }
    })
    if (json) return printJson({ bucket, dismissed, always })
    printLine(
      dismissed
        ? `Dismissed the alarm for bucket ${bucket}.`
        : `Bucket ${bucket} had no alarm for a mass deletion.`,
    )
    printLine(
      always
        ? 'Its deletions raise no alarm from now on.'
        : 'Only its deletions from now on count for the next one.',
    )
  })
}

async function acceptDroppedOptions({ tree }: Server, { json }: { json: boolean }): Promise<void> {
  const options = [...new Set((await readDroppedOptions(tree)).map(({ name }) => `--${name}`))]
  if (options.length === 0)
    throw new CliError('This server has no alarm for dropped options.', {
      advice: 'In a cluster, run the command on the machine that `status` names, with its data directory.',
    })
  const events = [{ action: 'options-dismissed', details: { options } }]
  await withAudit(tree, { actor: processActor('command'), events, onWarning }, () =>
    forgetDroppedOptions(tree),
  )
  if (json) return printJson({ options, dismissed: true })
  printLine(`Dismissed the alarm. The server continues without ${showName(options.join(', '))}.`)
  if (options.includes('--backup-to'))
    printLine(
      'A target that gets no more backups is reported as late, until you run `backpack backup DIRECTORY TARGET --forget`.',
    )
}

async function discardRecord(
  server: Server,
  path: string,
  { force, json }: { force: boolean; json: boolean },
): Promise<void> {
  const { tree } = server
  const isOfCopies = path === treePaths.currentCopies
  const isUnreadable = async () =>
    isOfCopies
      ? (await readCopyRecord(tree).catch(ignoreUnreadable)) === undefined
      : (await findUnreadableRecords(tree)).some((record) => record.path === path)
  const node = (await isUnreadable()) ? await tree.get(path) : undefined
  // The second check covers the version that is removed.
  if (node === undefined || !(await isUnreadable()))
    throw new CliError(`There is no alarm for an unreadable record ${showName(path)}.`, {
      advice: '`status` names the path of each such record.',
    })
  if (isOfCopies && !force) await requireAllStores(server)
  const events = [{ action: 'record-discarded', details: { path } }]
  await withAudit(tree, { actor: processActor('command'), events, onWarning }, () =>
    tree.remove(path, node.version),
  )
  if (isOfCopies)
    onWarning(
      'An outdated copy may serve until all copies have been compared. `backpack status --check` fails until then',
    )
  if (json) printJson({ path, dismissed: true })
  else printLine(`Discarded the unreadable record ${path}.`)
}

/** Without the record of current copies, only all stores of a shard together are known to have every write. */
async function requireAllStores(server: Server): Promise<void> {
  const { snapshot } = await server.watch()
  const dataDirectory = 'file' in server.address ? dirname(server.address.file) : '.'
  for (const { id, localDirectory: directory, storeUuid } of snapshot.servers.values()) {
    const doubt =
      directory === undefined
        ? 'cannot be checked by this command'
        : await whyAbsent(resolve(dataDirectory, directory), { directory, storeUuid })
    if (doubt !== undefined)
      throw new CliError(`${nameOfStore(snapshot, 'Store', id)} ${doubt}. It may be the only current copy.`, {
        advice:
          'Make every disk and machine available, or an outdated copy may serve old photos. If you have done all you can, repeat this with --force.',
      })
  }
}

function onWarning(warning: string): void {
  printNote(`Warning: ${warning}.`)
}
