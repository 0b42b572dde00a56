// Begins and ends the planned faults, and records for the history checker whom each has cut off.
import { sleep } from '../../../../packages/system/src/index.js'
import { network, retransmitMsMax } from '../runtime/network.js'
import { scheduler } from '../runtime/scheduler.js'
import type { Outage } from './exceptions.js'
import { delayMsMax, describeFault, type PlannedFault } from './plan.js'
import type { Site } from './site.js'

export interface PlayedFault {
  readonly planned: PlannedFault
  readonly startMs: number
  readonly endMs: number
}

/** A coordinator asks a silent node every 100 ms. See "Leases and rechecks" in docs/design/protocol.md. */
const silenceNoticedMs = 100 + retransmitMsMax
const sessionTimeoutMs = 4_000
const usualRoundTripMs = 5

export class Faults {
  readonly played: PlayedFault[] = []
  readonly #site: Site
  /** By the name of the process: how many faults keep it down. */
  readonly #kills = new Map<string, number>()

  constructor(site: Site) {
    this.#site = site
  }

  /** Resolves when the fault has ended. */
  async play(planned: PlannedFault): Promise<void> {
    const { targets, forMs } = planned
    await this.#site.until(planned)
    const startMs = scheduler.nowMs
    scheduler.note(`begins ${describeFault(planned)}`)
    const ends =
      planned.others.length > 0 ? [disturbLinks(planned)] : targets.map((name) => this.#begin(planned, name))
    await sleep(forMs)
    scheduler.note(`ends fault ${planned.number}`)
    for (const end of ends) end()
    this.played.push({ planned, startMs, endMs: scheduler.nowMs })
  }

  /** The faults as the history checker takes them. */
  recorded(): Outage[] {
    const { coordinators } = this.#site.plan
    return this.played.flatMap(({ planned, startMs, endMs }) => {
      const label = describeFault(planned)
      const effects = coordinators.flatMap((name, at): Outage[] => {
        const { nodes, isWithoutZooKeeper } = effectOn(name, planned)
        const period = { label: `${label}, as seen by ${name}`, coordinator: at + 1, startMs }
        const isSilence = planned.kind === 'cut' || planned.kind === 'pause'
        const noticedMs = endMs + this.#roundTripMs(endMs) + (isSilence ? silenceNoticedMs : 0)
        return [
          ...(nodes.length > 0 ? [{ ...period, nodes, endMs: noticedMs }] : []),
          ...(isWithoutZooKeeper ? [{ ...period, isWithoutZooKeeper, endMs: endMs + sessionTimeoutMs }] : []),
        ]
      })
      return effects.length > 0 ? effects : { label, startMs, endMs }
    })
  }

  /** The failure of a request can arrive this long after its cause has ended. */
  #roundTripMs(atMs: number): number {
    const delaysMs = this.played.map(({ planned, startMs, endMs }) =>
      planned.kind === 'delay' && startMs < atMs + 2 * delayMsMax && endMs > atMs - 2 * delayMsMax
        ? planned.amount
        : 0,
    )
    return usualRoundTripMs + 2 * Math.max(...delaysMs)
  }

  /** Returns the function that ends the fault. */
  #begin({ kind, amount }: PlannedFault, name: string): () => void {
    const site = this.#site
    const inZooKeeper = (work: () => void) => site.process('zookeeper').run(work)
    if (kind === 'pause') return site.process(name).pause()
    if (kind === 'kill') {
      const change = (by: number) => this.#kills.set(name, (this.#kills.get(name) ?? 0) + by).get(name)
      if (change(1) === 1) site.kill(name)
      return () => change(-1) === 0 && site.startProcess(name)
    }
    const disk = site.files.get(name)?.disk
    if (disk !== undefined && kind === 'hang disk') {
      disk.hangs++
      return () => disk.hangs--
    }
    if (disk !== undefined) {
      disk.delaysMs.push(amount)
      return () => disk.delaysMs.splice(disk.delaysMs.indexOf(amount), 1)
    }
    if (kind === 'lose majority') {
      const notice = site.zooKeeper.loseMajority(name)
      return () => inZooKeeper(notice)
    }
    inZooKeeper(() => site.zooKeeper.expireSessionsOf(name))
    return () => undefined
  }
}

function disturbLinks({ kind, targets, others, isOneWay, amount }: PlannedFault): () => void {
  const leads = (from: string, to: string) => targets.includes(from) && others.includes(to)
  const applies = (from: string, to: string) => leads(from, to) || (!isOneWay && leads(to, from))
  return network.addRule({ effect: kind as 'cut', amount, applies })
}

/** What the coordinator of this name cannot reach. A slow disk or a delay makes nothing unreachable. */
function effectOn(name: string, { kind, targets, others }: PlannedFault) {
  const isProcess = kind === 'kill' || kind === 'pause'
  const isLink = kind === 'cut' || kind === 'refuse' || kind === 'lose'
  const across = targets.includes(name) ? others : others.includes(name) ? targets : []
  const unreachable = isProcess ? targets : isLink ? across : []
  return {
    nodes: unreachable.flatMap((each) =>
      each.startsWith('store') ? Number(each.slice('store'.length)) : [],
    ),
    isWithoutZooKeeper: others.length > 0 ? across.includes('zookeeper') : targets.includes(name),
  }
}
