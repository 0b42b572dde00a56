// The combined port of the daemon: its output at the start, and SIGHUP.
import { CliError, exitCodes, listenError, printNote } from '@backpack/command-line'
import { codeOf, isReachable, messageOf } from '@backpack/protocol'
import { describeSetupCode } from '../api/auth/setup-code.js'
import { allowListWarning } from '../api/images/allow-list-warning.js'
import type { Coordinator } from '../coordinator.js'
import type { CombinedListening, CombinedOptions } from '../api/common/open-port.js'

/** Handles SIGHUP from the start, because the signal must not end a daemon that is still starting. */
export class CombinedCommand {
  readonly #options: CombinedOptions
  readonly #onHangUp = () => void this.#listening?.reload()
  #listening: CombinedListening | undefined

  constructor(options: CombinedOptions) {
    this.#options = options
    process.on('SIGHUP', this.#onHangUp)
  }

  /** Returns the URL. Throws CliError if the certificate or the address is unusable. */
  async listen(start: (options: CombinedOptions) => Promise<CombinedListening>): Promise<string> {
    try {
      this.#listening = await start(this.#options)
      return this.#listening.url
    } catch (cause) {
      if (codeOf(cause) !== 'INVALID_OPTIONS') throw listenError(cause, this.#options)
      const advice = 'Give --tls-cert a PEM certificate, and --tls-key its unencrypted private key.'
      throw new CliError(messageOf(cause), { advice, exitCode: exitCodes.usage, cause })
    }
  }

  warn({ snapshot, allowsAnyVariant }: Coordinator): void {
    const { host, tls } = this.#options
    const setup = describeSetupCode(snapshot, this.#listening?.setupCode)
    if (setup !== undefined) printNote(setup)
    const unrestricted = allowsAnyVariant ? allowListWarning(snapshot) : undefined
    if (unrestricted !== undefined) printNote(`Warning: ${unrestricted.says}. ${unrestricted.remedy}.`)
    if (!isReachable(host)) return
    if (tls === undefined)
      printNote(
        `Warning: --combined listens on ${host} without HTTPS: photos and links can be read in transit.`,
      )
    const open = [...snapshot.buckets.values()]
      .filter(({ access }) => access === 'open')
      .map(({ name }) => name)
    if (open.length > 0)
      printNote(
        `Warning: anyone who can reach --combined can read, add and delete every photo of: ${open.join(', ')}.`,
      )
    if (snapshot.adminAccess === 'open')
      printNote(
        'Warning: the cluster has no admin key. --combined shows its status to everybody, and accepts only localhost as Host. ' +
          'Create one with `backpack-cluster key create NAME --admin`.',
      )
  }

  /** From here on SIGHUP ends the process again. */
  close(): void {
    process.off('SIGHUP', this.#onHangUp)
  }
}
