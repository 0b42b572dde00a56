// What the owner gets to see: alerts, heartbeats and `status --check`. The rule of both model tests is that these report whatever keeps
// failing, and report nothing about a healthy server. It does not matter which alarm they name.
import { within } from '@backpack/system'
import type { CommandResult } from '@backpack/test-cluster/run-command'
import { webhookReceiver } from '@backpack/test-cluster/webhook-receiver'
import { eventually, type FindFault, Violation } from './violation.js'

type Receiver = Awaited<ReturnType<typeof webhookReceiver>>
/** Runs `status --check` on every machine that runs. */
type CheckStatus = () => Promise<CommandResult[]>

/** Five periods of the shortened heartbeat, as the manual advises. */
const graceMs = 30_000
/** Only guards against a command that waits for a frozen disk. */
const statusMsMax = 120_000
/** These fields of an alarm may change while it lasts. */
const changingFields = new Set(['message', 'remedy', 'severity', 'sinceMs'])

export class Monitor {
  readonly alertUrl: string
  /** An owner without a heartbeat relies on the alerts alone. */
  readonly heartbeatUrl: string | undefined
  readonly #receiver: Receiver
  readonly #checkStatus: CheckStatus

  private constructor(receiver: Receiver, checkStatus: CheckStatus, hasHeartbeat: boolean) {
    this.#receiver = receiver
    this.#checkStatus = checkStatus
    this.alertUrl = receiver.alertUrl
    this.heartbeatUrl = hasHeartbeat ? receiver.heartbeatUrl : undefined
  }

  static async start(
    checkStatus: CheckStatus,
    { hasHeartbeat }: { hasHeartbeat: boolean },
  ): Promise<Monitor> {
    return new Monitor(await webhookReceiver(), checkStatus, hasHeartbeat)
  }

  /** The alarms that an alert has announced, and that no later one has called resolved. */
  get unresolved(): string[] {
    const keyOf = (alarm: object) =>
      JSON.stringify(
        alarm,
        Object.keys(alarm)
          .filter((name) => !changingFields.has(name))
          .sort(),
      )
    const keys = new Set<string>()
    for (const { begun, ended } of this.#receiver.alerts) {
      for (const alarm of begun) keys.add(keyOf(alarm))
      for (const alarm of ended) keys.delete(keyOf(alarm))
    }
    return [...keys]
  }

  get #text(): string {
    return this.#receiver.alerts.map(({ text }) => text).join('\n')
  }

  forgetAlerts(): void {
    this.#receiver.alerts.length = 0
  }

  /** Repeats an attempt until it succeeds, or the owner has been told. Returns the failure that has lasted until then. */
  async requireTold(attempt: FindFault): Promise<string | undefined> {
    let failure: string | undefined
    let beat = { count: this.#receiver.heartbeats, atMs: performance.now() }
    await eventually(async () => {
      failure = await attempt()
      if (failure === undefined) return undefined
      const count = this.#receiver.heartbeats
      if (count > beat.count) beat = { count, atMs: performance.now() }
      const hasStopped = this.heartbeatUrl !== undefined && performance.now() - beat.atMs > graceMs
      if (this.unresolved.length === 0 && !hasStopped)
        return `Silence: ${failure}, but there is no alert, and no heartbeat has stopped`
      const results = await within(statusMsMax, this.#checkStatus())
      if (results === undefined) throw new Violation(`Hang: ${failure}, and \`status --check\` does not end`)
      const codes = results.map(({ code }) => code)
      return codes.includes(0)
        ? `Silence: ${failure}, but \`status --check\` exits with ${codes.join(' and ')}`
        : undefined
    })
    return failure
  }

  /** For a server that has been healthy since its start, or since requireAllClear(). */
  requireNoAlert(): void {
    if (this.#text !== '') throw new Violation(`False alarm: a healthy server has sent this:\n${this.#text}`)
  }

  /** For a server without a fault. Its alerts must be resolved, its heartbeat must arrive, and `status --check` must pass. */
  async requireAllClear(attempt?: FindFault): Promise<void> {
    const { heartbeats } = this.#receiver
    await eventually(async () => {
      const failure = await attempt?.()
      if (failure !== undefined) return `Recovery: ${failure}, although the fault has ended`
      if (this.unresolved.length > 0)
        return `False alarm: ${this.unresolved.join()} is never resolved:\n${this.#text}`
      if (this.heartbeatUrl !== undefined && this.#receiver.heartbeats === heartbeats)
        return 'False alarm: a healthy server sends no heartbeat'
      const failed = (await this.#checkStatus()).find(({ code }) => code !== 0)
      return (
        failed &&
        `False alarm: \`status --check\` fails on a healthy server: ${failed.stdout}${failed.stderr}`
      )
    })
    this.forgetAlerts()
  }
}
