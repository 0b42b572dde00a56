// What the other members report about themselves. The reports come through the ports of their stores, because they matter most while
// ZooKeeper is unreachable. A report is not stored.
import { type ClusterWatch, type Machine, machinesOf, ownMachineId } from '@backpack/cluster-model'
import type { NodeClient } from '@backpack/store-client'
import { within } from '@backpack/system'
import * as z from 'zod'
import type { CoordinatorLimits } from '../limits.js'
import type { NodeHealth } from '../nodes/node-health.js'
import { type Alarm, keyOf, onMachine } from './alarm.js'
import { alarmsSchema } from './alarm-schema.js'
import { Lasting } from './lasting.js'

const reportSchema = z.object({
  format: z.literal(1),
  alarms: alarmsSchema,
  /** It is the elected sender, its last alert was accepted, and it evaluates its alarms. */
  sendsAlerts: z.boolean(),
  /** Set if the clocks of the machines differ, and a client or a third machine has shown which one is wrong. */
  clock: z.enum(['right', 'wrong']).optional(),
  /** Only for `?fitness`: it is ready, has no fault, and has no recent failures of requests. */
  isFit: z.boolean().optional(),
})

export type MachineReport = z.output<typeof reportSchema>

export interface ReportContext {
  readonly watch: ClusterWatch
  readonly nodes: NodeClient
  readonly health: NodeHealth
  readonly limits: CoordinatorLimits
}

/** The evaluation of alarms waits no longer for a report. It then uses the one before. */
const waitMsMax = 1_000

export class MachineReports {
  readonly #context: ReportContext
  /** By machine id. The time is on the clock of performance.now(). */
  readonly #last = new Map<string, { readonly report: MachineReport; readonly atMs: number }>()
  /** By machine id. They outlast the report, or the alarm would end with each crash. */
  readonly #crashLoops = new Map<string, readonly Alarm[]>()
  readonly #unshared = new Lasting<Alarm>(keyOf)
  #refreshing: Promise<unknown> | undefined

  constructor(context: ReportContext) {
    this.#context = context
  }

  /** Empty unless this is a member. */
  get others(): Machine[] {
    const { snapshot } = this.#context.watch
    const ownId = ownMachineId(snapshot)
    return ownId === undefined ? [] : machinesOf(snapshot).filter(({ id }) => id !== ownId)
  }

  /** Undefined if the machine is unreachable, or still starting. */
  of({ id, nodes }: Machine): MachineReport | undefined {
    const { health, limits } = this.#context
    const last = this.#last.get(id)
    const ageMsMax = limits.failingAfterMs / 2 + this.#roundMsMax
    if (last === undefined || performance.now() - last.atMs > ageMsMax) return undefined
    return nodes.some((node) => health.downSinceMs(node.id) === undefined) ? last.report : undefined
  }

  /** Never rejects. */
  async refresh(): Promise<void> {
    this.#refreshing ??= Promise.all(this.others.map((machine) => this.#query(machine, ''))).finally(() => {
      this.#refreshing = undefined
    })
    await within(waitMsMax, this.#refreshing)
  }

  /** Whether another machine says right now that it is ready and has no fault. Never rejects. */
  async isAnyFit(): Promise<boolean> {
    const reports = await Promise.all(this.others.map((machine) => this.#query(machine, '?fitness')))
    return reports.some((report) => report?.isFit === true)
  }

  /**
   * The alarms that only other machines have. Most alarms are about the whole cluster, and each machine notices them at another moment.
   * So such an alarm counts as the trouble of one machine only when the difference has lasted.
   */
  alarmsBesides(own: readonly Alarm[]): Alarm[] {
    const known = new Set(own.map(keyOf))
    const personal: Alarm[] = []
    const unshared: Alarm[] = []
    for (const machine of this.others) {
      for (const alarm of this.of(machine)?.alarms ?? this.#crashLoops.get(machine.id) ?? []) {
        // Each of two machines reports the clock of the other.
        if (known.has(keyOf(alarm)) || alarm.severity === 'info' || alarm.code === 'CLOCK_DIFFERS') continue
        if (alarm.machine === undefined) unshared.push(onMachine(alarm, machine.host))
        else personal.push(alarm)
      }
    }
    const lastingMs = this.#context.limits.failingAfterMs / 6 + this.#roundMsMax
    return [...personal, ...this.#unshared.filter(unshared, lastingMs)]
  }

  get #roundMsMax(): number {
    const { sizesEveryMs, restFactor } = this.#context.limits
    return sizesEveryMs * restFactor
  }

  async #query({ id, nodes: stores }: Machine, query: string): Promise<MachineReport | undefined> {
    const { nodes, health, limits } = this.#context
    const store = stores.find((node) => health.downSinceMs(node.id) === undefined)
    if (store === undefined) return void this.#last.delete(id)
    const json = await nodes
      .getJson(store, `/-/machine${query}`, AbortSignal.timeout(limits.probeAnswerMs))
      .catch(() => undefined)
    const report = reportSchema.safeParse(json).data
    if (report === undefined) return undefined
    this.#last.set(id, { report, atMs: performance.now() })
    this.#crashLoops.set(
      id,
      report.alarms.filter(({ code, machine }) => code === 'CRASH_LOOP' && machine !== undefined),
    )
    return report
  }
}
