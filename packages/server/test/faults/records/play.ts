// Takes a server with troubles through a sequence of operations. After each one, every trouble must still be reported, or be reported as
// unknown where its table allows that. The printed commands must end "unknown". The tables must also match what is on disk.
import {
  type ClusterTree,
  readSubtree,
  type RecordRules,
  rulesOfZnode,
  writeNode,
  znodeTable,
} from '@backpack/cluster-model'
import type { sharedServers } from '@backpack/test-cluster/shared-servers'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { until } from '@backpack/test-cluster/until'
import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { dataFiles } from '../../../src/directory/data-directory.js'
import { dataFileTable, otherFileTable, storeFileTable } from '../../../src/directory/file-table.js'
import { openServerTree } from '../../../src/directory/server-tree.js'
import { EventReceiver } from '../../admin/event-receiver.js'
import { type Evidence, type Site, type Trouble, troubles } from './troubles.js'

/** 'garbling' is a restart before which every record becomes unreadable, unless that makes the server refuse its work. */
export type Operation = 'restart' | 'garbling' | 'restore' | 'takeover' | 'migration'

export interface Sequence {
  readonly operations: readonly Operation[]
  /** Default: all troubles that can occur together. */
  readonly only?: readonly Evidence[]
}

const patienceMs = Number(process.env['BACKPACK_MODEL_PATIENCE_MS'] ?? 60_000)
const garbage = '{"format":'
const rulesByName: Record<string, RecordRules> = { ...znodeTable, ...storeFileTable }
const rulesByFile: Record<string, RecordRules> = {
  ...Object.fromEntries(
    Object.entries(dataFileTable).map(([key, rules]) => [dataFiles[key as keyof typeof dataFiles], rules]),
  ),
  ...otherFileTable,
  ...storeFileTable,
}

export async function play(
  servers: ReturnType<typeof sharedServers>,
  { operations, only }: Sequence,
): Promise<void> {
  const chosen = Object.entries(troubles).flatMap(([name, trouble]) =>
    typeof trouble !== 'string' && (only?.includes(name as Evidence) ?? !trouble.isAlone)
      ? { ...trouble, name }
      : [],
  )
  const preload = join(import.meta.dirname, '../owner/server-preload.mjs')
  const first = new TestServer({ args: ['--keep-deleted=7d', '--reserve-bytes=0'], preload })
  const site = {
    server: await first.start(),
    receiver: await EventReceiver.start(),
    origin: temporaryDirectory(),
    get storePath() {
      const { directory } = this.server
      return existsSync(join(directory, dataFiles.store)) ? directory : join(directory, 'store-1')
    },
  }
  await first.untilReady()
  for (const [method, bucket] of [
    ['PUT', 'other'],
    ['PUT', 'removed'],
    ['DELETE', 'removed'],
  ] as const)
    expect((await fetch(`${first.url}/${bucket}`, { method })).ok).toBe(true)
  await site.receiver.subscribe((...words) => first.attempt(...words))
  for (const { prepare } of chosen) await prepare?.(site)

  for (const operation of operations) {
    for (const { cause } of chosen) await withTree(site, async (tree) => cause?.(site, tree))
    await expectReport(
      site,
      `before the ${operation}`,
      chosen.flatMap(({ leave, verdict }) => (leave ? [] : [[verdict]])),
    )
    await site.server.stop()
    site.receiver.messages.length = 0
    for (const { leave } of chosen) await withTree(site, async (tree) => leave?.(site, tree))

    const before = await readRecords(site)
    const alarms = operation === 'garbling' ? await garble(site, before) : []
    if (operation === 'restore') site.server = await site.server.restore()
    if (operation === 'takeover') site.server = await site.server.takeOver(site.storePath)
    if (operation === 'migration') await site.server.migrate(servers)
    if (operation !== 'garbling') compareWithTables(operation, { before, after: await readRecords(site) })
    await (await site.server.start()).untilReady()

    const report = await expectReport(site, `after the ${operation}`, [
      ...chosen.flatMap((trouble) => acceptedAfter(operation, trouble)),
      ...alarms,
    ])
    if (operation !== 'garbling') for (const { check } of chosen) await check?.(site)
    await endUnknown(site, report)
    if (chosen.length === 0) {
      const codes = async () => (await site.server.status()).alarms.map(({ code }) => code)
      await expect.poll(codes).toEqual(operation === 'migration' ? ['SINGLE_MACHINE'] : [])
      if (operation === 'restart' || operation === 'migration') expect(site.receiver.notices).toEqual([])
    }
  }
}

/** Empty if the alarm for the unreadable record takes the place of the verdict. */
function acceptedAfter(
  operation: Operation,
  { name, verdict, unknown = verdict }: Trouble & { name: string },
): RegExp[][] {
  const rules = rulesByName[name]!
  if (operation === 'garbling') return rules.ifUnreadable === 'alarm' ? [] : [[verdict, unknown]]
  return [rules[operation] === 'keep' || rules[operation] === 'member' ? [verdict] : [verdict, unknown]]
}

async function readReport({ server, receiver }: Site): Promise<string> {
  const outputs = [await server.attempt('status'), await server.attempt('doctor')]
  server.transcript.splice(-2)
  return [...outputs.map(({ stdout }) => stdout.replaceAll(/\s+/g, ' ')), ...receiver.notices].join('\n')
}

/** Waits until one pattern of each group matches. */
async function expectReport(site: Site, when: string, groups: readonly RegExp[][]): Promise<string> {
  let report = ''
  const missing = async () => {
    report = await readReport(site)
    return groups
      .filter((group) => !group.some((pattern) => pattern.test(report)))
      .map(([first]) => first!.source)
  }
  // A soft failure lets the run show all lost verdicts.
  await expect
    .poll(missing, { interval: 3_000, timeout: patienceMs })
    .toEqual([])
    .catch(async () => {
      expect.soft(await missing(), `Not reported ${when}`).toEqual([])
      site.server.transcript.push(report)
    })
  return report
}

async function endUnknown(site: Site, report: string): Promise<void> {
  const commands = [...report.matchAll(/is unknown wh[^`]*`backpack ([^`]+)`/g)].map(([, words]) =>
    words!.replace(/ --file .*/, ''),
  )
  for (const words of new Set(commands)) await site.server.run(...words.split(' '))
  if (commands.length > 0)
    await until(async () => !(await readReport(site)).includes('is unknown wh'), 'nothing is unknown')
}

interface StoredRecord {
  readonly name: string
  readonly rules: RecordRules | undefined
  /** Only for a znode. */
  readonly text?: string
  readonly file?: string
}

async function readRecords(site: Site): Promise<StoredRecord[]> {
  const records: StoredRecord[] = []
  await withTree(site, async (tree) => {
    for (const top of (await tree.children('/')) ?? [])
      for (const [name, data] of await readSubtree(tree, `/${top}`))
        if (data.length > 0) records.push({ name, rules: rulesOfZnode(name), text: data.toString() })
  })
  for (const directory of new Set([site.server.directory, site.storePath]))
    for (const name of readdirSync(directory))
      if (name.endsWith('.json'))
        records.push({ name, rules: rulesByFile[name], file: join(directory, name) })
  expect(
    records.filter(({ rules }) => rules === undefined),
    'Records without a row',
  ).toEqual([])
  return records
}

/** Returns the patterns of the alarms that must follow. */
async function garble(site: Site, records: readonly StoredRecord[]): Promise<RegExp[][]> {
  const garbled = records.filter(({ rules }) => rules?.ifUnreadable !== 'refuse')
  await withTree(site, async (tree) => {
    for (const { name, file } of garbled)
      if (file === undefined) await writeNode(tree, name, Buffer.from(garbage))
      else writeFileSync(file, garbage)
  })
  return garbled
    .filter(({ rules }) => rules?.ifUnreadable === 'alarm')
    .map(({ name }) => [new RegExp(`record ${name} cannot be read`)])
}

function compareWithTables(
  operation: Exclude<Operation, 'garbling'>,
  { before, after }: Record<'before' | 'after', StoredRecord[]>,
): void {
  const wrong = before.flatMap(({ name, rules, text = '{}' }) => {
    const [fate, found] = [rules![operation], after.find((each) => each.name === name)]
    if (typeof fate === 'object')
      return found?.text === JSON.stringify(JSON.parse(text), [...fate]) ? [] : name
    return fate === 'rewrite' || (fate === 'drop') === (found === undefined) ? [] : name
  })
  expect.soft(wrong, `What the ${operation} has not handled as its table says`).toEqual([])
}

async function withTree({ server }: Site, work: (tree: ClusterTree) => Promise<void>): Promise<void> {
  await using tree = await openServerTree(join(server.directory, dataFiles.model))
  await work(tree)
}
