// The gateway part of the daemon: its output at the start, and SIGHUP.
import { isReachable, codeOf, detailOf, showAddress } from '@backpack/protocol'
import { CliError, exitCodes, listenError, printLine, printNote } from '@backpack/command-line'
import { manualPage } from '@backpack/system'
import type { Coordinator } from '../coordinator.js'
import type { GatewayListening } from '../api/gateway/start-gateway.js'
import { isOverlapping } from '../api/common/listen-address.js'

/** Handles SIGHUP from the start, because the signal must not end a daemon that has not read its configuration yet. */
export class GatewayCommand {
  readonly #configFile: string
  readonly #onHangUp = () => void this.#listening?.reread()
  #listening: GatewayListening | undefined

  constructor(configFile: string) {
    this.#configFile = configFile
    process.on('SIGHUP', this.#onHangUp)
  }

  /**
   * `plain` is the address where the coordinator itself will listen. Throws CliError with every problem of the
   * configuration, or if the gateway cannot listen at one of its addresses.
   */
  async listen(coordinator: Coordinator, plain: { host: string; port: number }): Promise<void> {
    try {
      this.#listening = await coordinator.listenGateway({ configFile: this.#configFile })
    } catch (cause) {
      const problems = codeOf(cause) === 'INVALID_OPTIONS' ? detailOf(cause, 'problems') : undefined
      if (!Array.isArray(problems)) throw listenError(cause, { host: 'the gateway', port: 0 })
      throw this.#configurationError(problems as string[], cause)
    }
    const taken = this.#listening.doors.filter(({ address }) => isOverlapping(address, plain))
    if (taken.length === 0) return
    throw this.#configurationError(
      taken.map(({ secure }) => {
        const name = secure ? 'proxy.https_address' : 'proxy.address'
        return `${name}: must not be where the coordinator itself listens, ${showAddress(plain)}`
      }),
    )
  }

  #configurationError(problems: readonly string[], cause?: unknown): CliError {
    return new CliError([`Invalid configuration in ${this.#configFile}:`, ...problems].join('\n  '), {
      advice: `${manualPage('reference/configuration.md')} explains every key.`,
      exitCode: exitCodes.usage,
      cause,
    })
  }

  /**
   * Prints the gateway's addresses and its warnings. `warnOfSecret`: a warning about the missing cluster secret is still
   * due.
   */
  print(coordinator: Coordinator, { warnOfSecret }: { readonly warnOfSecret: boolean }): void {
    if (this.#listening === undefined) return
    const { doors, inert } = this.#listening
    for (const { url } of doors) printLine(`Gateway: ${url}`)
    if (inert.length > 0) printNote(`${this.#configFile}: these keys are ignored: ${inert.join(', ')}`)
    for (const line of warningsOf(this.#listening, coordinator, { warnOfSecret })) printNote(line)
  }

  /** From here on SIGHUP ends the process again. */
  close(): void {
    process.off('SIGHUP', this.#onHangUp)
  }
}

/** Warnings for a gateway that other machines can reach. */
function warningsOf(
  { doors }: GatewayListening,
  { snapshot }: Coordinator,
  { warnOfSecret }: { readonly warnOfSecret: boolean },
): string[] {
  const reachable = doors.filter(({ address }) => isReachable(address.host))
  if (reachable.length === 0) return []
  const warnings = reachable
    .filter(({ secure }) => !secure)
    .map(({ url, address }) => {
      const place = address.host === '' ? 'all addresses of this machine' : address.host
      return `Warning: ${url} listens on ${place} without HTTPS: photos and links can be read in transit.`
    })
  const open = [...snapshot.shards.values()].filter(({ access }) => access === 'open')
  if (open.length > 0) {
    warnings.push(
      `Warning: anyone who can reach the gateway can read, add and delete every photo of ${open.length} of ` +
        `${snapshot.shards.size} shards: they have no ACL.`,
    )
  }
  if (warnOfSecret) {
    warnings.push(
      'Warning: stores do not authenticate writes: give both them and the coordinator a secret with --cluster-secret-file.',
    )
  }
  return warnings
}
