// Plays a sequence, and checks the seven rules: no last copy is removed, recovery brings back what exists, erasure happens, a server that is
// not safe is not called safe, no event is missed, the owner is told of what keeps failing and of nothing else, and the printed remedies work.
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { versionsIn } from './disk-contents.js'
import { type DoubleFault, playDoubleFault } from './double-faults.js'
import { followRemedies } from './follow-remedies.js'
import { Monitor } from './monitor.js'
import {
  canPlay,
  dataDiskFor,
  NotPrepared,
  type Outage,
  type OutageName,
  outages,
  tryRequest,
  tryRequests,
} from './outages.js'
import { keys, Owner, type Permission } from './owner.js'
import { harmlessSteps, type Sequence } from './sequences.js'
import { type Build, dayMs, Site } from './site.js'
import { settingOf } from './site-setting.js'
import { eventually, Violation } from './violation.js'

export interface Failure {
  readonly message: string
  readonly transcript: string
}

export async function play(build: Build, sequence: Sequence): Promise<Failure | undefined> {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'backpack-model-')))
  const monitor = await Monitor.start(async () => [await site.admin('status', '--check')], sequence)
  const { steps } = sequence
  const outage = sequence.outage && canPlay(sequence.outage.name) ? sequence.outage : undefined
  const site: Site = new Site(build, root, monitor, dataDiskFor(outage?.name))
  let isHealthy = true
  const owner = new Owner(site)
  try {
    await owner.begin(sequence)
    for (const [at, { name, choice }] of [...steps, { name: 'status', choice: 0 } as const].entries()) {
      if (outage !== undefined && at === Math.min(outage.afterSteps, steps.length))
        await keepingLastCopies(owner, () => playOutage(site, outage.name, isHealthy))
      isHealthy &&= harmlessSteps.has(name)
      await keepingLastCopies(owner, async () => {
        const permission = await owner[name](choice)
        if (permission === 'anything' && name !== 'restore') owner.erasures.noteAccident()
        return permission
      })
      await owner.erasures.requireUnread((key) => owner.read(key))
      if (isHealthy) monitor.requireNoAlert()
      if (name !== 'status') continue
      await checkWarnings(owner)
      await checkRequests(site)
      await owner.checkScan()
    }
    await checkRecovery(owner)
    await owner.checkScan()
    await owner.erasures.requireUnread((key) => owner.read(key))
    await checkEvents(owner)
    // The next check allows two seconds for erasing what was deleted long before, so an alert about lateness is then true.
    if (isHealthy) monitor.requireNoAlert()
    if (sequence.doubleFault) await checkDoubleFault(owner, sequence.doubleFault)
    // A record from a clock that was ahead waits for 12 hours that really pass.
    if (sequence.doubleFault === undefined && !steps.some(({ name }) => name === 'clock'))
      await owner.erasures.requireGone()
    await checkErasure(owner)
    return undefined
  } catch (error) {
    const message = error instanceof Violation ? error.message : `Test: ${(error as Error).stack}`
    return { message, transcript: site.transcript.join('\n') }
  } finally {
    await site.stop()
    rmSync(root, { recursive: true, force: true })
  }
}

function survey({ site }: Owner) {
  const onDisks = versionsIn(site.disks.map(({ place }) => place))
  return { onDisks, anywhere: new Set([...onDisks, ...versionsIn(site.targets)]) }
}

async function keepingLastCopies(owner: Owner, step: () => Promise<Permission>): Promise<void> {
  const { reference, site } = owner
  const before = survey(owner)
  const permission = await step()
  if (permission === 'anything') return owner.moving?.noteAccident()
  const after = survey(owner)
  for (const [key, id] of reference.live)
    if (before.anywhere.has(id) && !after.anywhere.has(id) && !reference.uncertain.has(key))
      throw new Violation(`Last copy: version ${id}, the current one of ${key}, is gone`)
  if (permission === 'trash') return
  for (const id of reference.retained(site.realMs))
    if (before.onDisks.has(id) && !after.onDisks.has(id))
      throw new Violation(`Trash: version ${id} of ${reference.keyOf[id]} is gone within its retention`)
}

async function playOutage(site: Site, name: OutageName, isHealthy: boolean): Promise<void> {
  const { monitor } = site
  if (!(await site.start())) return
  if (isHealthy) monitor.requireNoAlert()
  site.note(`# The outage ${name} begins`)
  let outage: Outage | undefined
  try {
    outage = await outages[name](
      site,
      site.disks.map(({ place }) => place),
    )
    const { attempt, end } = outage
    if (isHealthy)
      await eventually(async () => ((await attempt()) ? undefined : `Test: ${name} has no effect`))
    await monitor.requireTold(attempt)
    site.note(`# The outage ends. Alerts: ${monitor.unresolved.join()}`)
    await end()
    if (isHealthy) await monitor.requireAllClear(attempt)
    await site.stopCommand()
  } catch (error) {
    if (isHealthy || !(error instanceof NotPrepared)) throw error
  } finally {
    await outage?.thaw?.()
  }
}

/** Whichever accidents have happened, requests must succeed, or the owner must be told. */
async function checkRequests(site: Site): Promise<void> {
  if (site.url === undefined) return
  await site.monitor.requireTold(async () => {
    const reads = keys.map((key) => tryRequest(site, 'GET', `/photos/${key}`))
    return (await Promise.all([tryRequests(site), ...reads])).find(Boolean)
  })
}

async function checkWarnings({ site, backedUpAtMs }: Owner): Promise<void> {
  const late = [...backedUpAtMs].filter(
    ([, atMs]) => site.clockErrorMs === 0 && site.realMs - atMs > 1.9 * dayMs,
  )
  const dangers = [
    ...(site.missing.length > 0
      ? [{ alarm: /NODE_DOWN|SHARD_/, finding: /missing|unreachable|not respond/i }]
      : []),
    ...late.map(([target]) => ({ alarm: RegExp(`BACKUP_LATE ${target}$`), finding: RegExp(`${target}: `) })),
  ]
  if (dangers.length === 0 || !(await site.start())) return
  const { length } = site.transcript
  await eventually(async () => {
    site.transcript.length = length
    const { alarms } = JSON.parse((await site.admin('status', '--json')).stdout) as {
      alarms: { code: string; target?: string }[]
    }
    const { findings } = JSON.parse((await site.admin('doctor', '--json')).stdout) as {
      findings: { state: string }[]
    }
    const warnings = JSON.stringify(findings.filter(({ state }) => state !== 'ok'))
    const unreported = dangers.find(
      ({ alarm, finding }) =>
        !alarms.some(({ code, target }) => alarm.test(`${code} ${target}`)) || !finding.test(warnings),
    )
    return (
      unreported &&
      `Warning: \`status\` or \`doctor\` lacks ${unreported.alarm}: ${JSON.stringify(alarms)} ${warnings}`
    )
  })
}

/** The printed remedies must bring back what the disks have. For what only backups have, the owner follows docs/server/recovery.md. */
async function checkRecovery(owner: Owner): Promise<void> {
  const { site, reference } = owner
  site.note('# The recovery')
  await keepingLastCopies(owner, async () => {
    await site.setClock(0)
    await site.mountAll()
  })
  // Without any disk, no server runs that could give advice.
  if (site.missing.length === site.disks.length)
    for (const _disk of site.missing) await keepingLastCopies(owner, () => owner.replace(0))
  if (!(await site.start())) throw new Violation('Recovery: the server does not start')
  const { onDisks, anywhere } = survey(owner)
  // It reads every object, so that the server knows all damage.
  const findUnreadOf = async (versions: ReadonlySet<number>) => {
    const faults: string[] = []
    for (const [key, id] of reference.live) {
      const found = await owner.read(key)
      if (found !== id && versions.has(id) && !reference.uncertain.has(key))
        faults.push(`Recovery: version ${id} of ${key} still exists, but a read gets ${found}`)
    }
    return faults[0]
  }
  const findUnread = async () => (await findUnreadOf(anywhere)) ?? owner.moving?.findRevived()
  await keepingLastCopies(owner, async () => {
    const findFault = async () => {
      if (site.missing.length > 0) await site.readDisks()
      if (site.missing.length > 0) return 'a lost disk is not replaced'
      return (await tryRequests(site)) ?? findUnreadOf(onDisks)
    }
    const lostDisks = site.missing.map(({ place }) => place)
    await followRemedies(site, findFault, { lostDisks, target: owner.usedTargets.at(-1) })
  })
  await keepingLastCopies(owner, async () => {
    await site.admin('repair', '--watch')
    await owner.moving?.refetch()
    if ((await findUnread()) === undefined) return
    for (const target of owner.usedTargets.toReversed())
      await site.admin('rewind', 'photos', '--to', 'now', '--from-backup', target, '--yes')
    await eventually(findUnread)
  })
  // What neither a disk nor a backup has must not keep failing.
  const findFailing = async () => {
    const reads = [...new Set(reference.keyOf)].map((key) => tryRequest(site, 'GET', `/photos/${key}`))
    return (await Promise.all(reads)).find(Boolean)
  }
  if ((await findFailing()) === undefined) return
  await followRemedies(site, findFailing, { givesUp: true })
  await eventually(findUnread)
}

/** The photos of the earlier steps must come through it unchanged. */
async function checkDoubleFault(owner: Owner, fault: DoubleFault): Promise<void> {
  const setting = settingOf(owner.site, fault)
  if (setting === undefined) return
  const before = new Map<string, number | string>()
  for (const key of owner.reference.live.keys()) before.set(key, await owner.read(key))
  await playDoubleFault(setting, fault)
  await owner.site.readDisks()
  for (const [key, id] of before)
    if (typeof id === 'number' && (await owner.read(key)) !== id)
      throw new Violation(`Remedies: they have given up version ${id} of ${key}`)
}

async function checkEvents({ site, application }: Owner): Promise<void> {
  if (application.isAway) {
    // After a start, no event waits for its next attempt.
    await site.stop()
    application.setAway(false)
    await site.start()
  }
  await eventually(() => application.findUnreported())
}

async function checkErasure(owner: Owner): Promise<void> {
  const { site, reference } = owner
  site.note('# The erasure')
  await site.admin('retention', '--keep-deleted', '0', '--erase-after', '2s', '--yes')
  const doomed = keys.slice(0, 3)
  for (const key of doomed) {
    const { status } = await site.send('DELETE', key)
    site.note(`curl -X DELETE $url/photos/${key}  # status ${status}`)
  }
  await eventually(() => {
    const left = [...survey(owner).onDisks].find(
      (id) => doomed.includes(reference.keyOf[id]!) && !reference.failed.has(id),
    )
    return left === undefined
      ? undefined
      : `Erasure: version ${left} of ${reference.keyOf[left]} is still on a disk`
  })
}
