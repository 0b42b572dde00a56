// Holds the current configuration, and notifies listeners whenever the gateway's files were reread: because one of them
// changed, by timer, or on request. A configuration that came over HTTP can block the file for a while. An invalid
// configuration changes nothing.
import { stat } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { FileWatch } from '@backpack/http-server'
import { type DaemonLog, Sequence } from '@backpack/system'
import type { ConfigProblem } from '../../common/schema-problems.js'
import { changedAddresses, configProblems, type GatewayConfig, describeConfig } from './gateway-config.js'
import { pathsIn, type NamedPaths } from './named-files.js'
import { readConfig, readConfigFile } from './read-config-file.js'
import { secretMask } from '@backpack/protocol'
import { isBlank, isSection, type Section } from './section.js'

export interface Replaced {
  /** How long changes to the file are ignored. 0: they are not. */
  readonly heldMs: number
  /** After this time at the latest, the file is read again and replaces this configuration. */
  readonly fileReadInMs: number
  /** Names of addresses that differ from the current ones. Only the file can change addresses. */
  readonly ignored: readonly string[]
}

/** If these are missing or empty, they keep their values, so that the gateway continues to listen and to serve its files. */
const retainedNames = ['address', 'https_address', 'cert_file', 'key_file', 'root'] as const

export class LiveConfig {
  /** Names that had no effect in the file at the start. */
  readonly inert: readonly string[]
  readonly #file: string
  readonly #log: DaemonLog
  readonly #readers = new Set<() => Promise<void>>()
  readonly #watch: FileWatch
  #config: GatewayConfig
  /** The text of the file when it was last accepted. Undefined while the configuration is not from the file. */
  #text: string | undefined
  /** Problems that are already in the log. */
  #loggedProblems: string | undefined
  #checkedAtMs = Date.now()
  #heldUntilMs = 0
  #timer: NodeJS.Timeout | undefined
  readonly #updates = new Sequence()
  #waiting: Promise<void> | undefined
  #closed = false

  private constructor(
    file: string,
    { config, inert, text }: Awaited<ReturnType<typeof readConfigFile>>,
    log: DaemonLog,
  ) {
    this.#file = file
    this.#config = config
    this.#text = text
    this.#log = log
    this.inert = inert
    this.#watch = new FileWatch(() => void this.reread(), log)
    this.#watchAndSchedule()
  }

  /** Throws INVALID_OPTIONS, with every problem in details.problems. */
  static async open(file: string, { log }: { readonly log: DaemonLog }): Promise<LiveConfig> {
    const path = resolve(file)
    const read = await readConfigFile(path, { addressNeeded: true })
    const live = new LiveConfig(path, read, log)
    live.#logWarnings(read.warnings)
    if (live.inert.length > 0)
      log.info({ names: live.inert }, 'these names of the configuration mean nothing here')
    if (live.config.redirectToken?.isQuoted === true)
      log.warn({ file: path }, 'the redirect token stands in quotes; the stores need them in theirs, too')
    await live.#checkRoot()
    return live
  }

  /** Frozen. A change replaces the whole object. */
  get config(): GatewayConfig {
    return this.#config
  }

  /** When the file was last found valid, in ms since 1970. This is also updated while the file is blocked. */
  get checkedAtMs(): number {
    return this.#checkedAtMs
  }

  /**
   * Calls `reader` each time the configuration was read again, changed or not, until the returned function is called. It reads
   * the files that the configuration names, and must not reject.
   */
  onRead(reader: () => Promise<void>): () => void {
    this.#readers.add(reader)
    return () => this.#readers.delete(reader)
  }

  /**
   * Reads the file again and uses it, unless a configuration that came over HTTP blocks it. Never rejects: if the file is
   * invalid, the old configuration stays. The same problems are logged only once.
   */
  reread(): Promise<void> {
    // A waiting call has not read the file yet, so it serves this call, too.
    this.#waiting ??= this.#updates.run(async () => {
      this.#waiting = undefined
      await this.#reread()
      await this.#notifyReaders()
    })
    return this.#waiting
  }

  /**
   * Replaces the configuration with one that came over HTTP. If that is invalid, changes nothing and throws INVALID_OPTIONS
   * with every problem.
   */
  replace(value: unknown): Promise<Replaced> {
    return this.#updates.run(() => this.#replace(value))
  }

  /** Idempotent. */
  async close(): Promise<void> {
    this.#closed = true
    clearTimeout(this.#timer)
    this.#watch.close()
    await this.#updates.idle
  }

  async #reread(): Promise<void> {
    if (this.#closed) return
    try {
      const { config, text, warnings } = await readConfigFile(this.#file)
      this.#loggedProblems = undefined
      this.#checkedAtMs = Date.now()
      if (Date.now() < this.#heldUntilMs) {
        this.#log.info({}, 'the configuration file is not used: /update_local_config holds it off')
        return
      }
      if (text !== this.#text || !hasToken(this.#config, config)) {
        this.#text = text
        this.#logWarnings(warnings)
        const rootBefore = this.#config.root
        const names = this.#apply(config)
        if (names.length > 0)
          this.#log.warn({ names }, 'the configuration changed addresses: they are used after a restart')
        if (config.root !== rootBefore) await this.#checkRoot()
      }
    } catch (error) {
      this.#logProblems(error)
    }
  }

  async #replace(value: unknown): Promise<Replaced> {
    const folder = dirname(this.#file)
    const completed = completeReplacement(value, this.#config)
    // Opens only files that are already in use, so that the response reveals nothing about others.
    const known = pathsInUse(pathsIn(completed, folder), this.#config)
    const { config } = await readConfig(completed, { ...known, folder, addressNeeded: false })
    const { disableConfigUpdateMs: heldMs, bucketUpdateIntervalMs } = config
    this.#text = undefined
    this.#heldUntilMs = Date.now() + heldMs
    const ignored = this.#apply(config)
    await this.#notifyReaders()
    return { heldMs, fileReadInMs: heldMs > 0 ? heldMs : bucketUpdateIntervalMs, ignored }
  }

  /** Applies everything except the addresses. Returns the names of those that differ. */
  #apply(next: GatewayConfig): string[] {
    const changed = changedAddresses(this.#config, next)
    this.#config = changed.length === 0 ? next : withAddressesOf(this.#config, next)
    this.#log.info({}, 'the configuration was changed')
    return changed
  }

  async #notifyReaders(): Promise<void> {
    if (this.#closed) return
    await Promise.all([...this.#readers].map((reader) => reader()))
    this.#watchAndSchedule()
  }

  /** Logs a warning if the root is not a directory. It may be created later; until then its files are 404. */
  async #checkRoot(): Promise<void> {
    const { root } = this.#config
    if (root === undefined) return
    const isFolder = await stat(root).then(
      (found) => found.isDirectory(),
      () => false,
    )
    if (!isFolder) this.#log.warn({ root }, 'the root of the static files is no folder: all of them are 404')
  }

  #logWarnings(warnings: readonly string[]): void {
    for (const warning of warnings) this.#log.warn({ file: this.#file }, warning)
  }

  #logProblems(error: unknown): void {
    const problems = configProblems(error)
    const text = JSON.stringify(problems)
    if (text === this.#loggedProblems) return
    this.#loggedProblems = text
    this.#log.error(
      { file: this.#file, problems },
      'the configuration file is not accepted; what was read before stays in use',
    )
  }

  #watchAndSchedule(): void {
    if (this.#closed) return
    const { redirectTokenFile, certFile, keyFile, bucketUpdateIntervalMs } = this.#config
    const files = [this.#file, redirectTokenFile, certFile, keyFile]
    this.#watch.watch(files.filter((file) => file !== undefined))
    clearTimeout(this.#timer)
    const heldMs = this.#heldUntilMs - Date.now()
    // The file is read as soon as it is no longer blocked.
    const waitMs = heldMs > 0 ? Math.min(heldMs + 1, bucketUpdateIntervalMs) : bucketUpdateIntervalMs
    this.#timer = setTimeout(() => void this.reread(), waitMs).unref()
  }
}

function hasToken(one: GatewayConfig, other: GatewayConfig): boolean {
  return one.redirectToken?.revealAll() === other.redirectToken?.revealAll()
}

function withAddressesOf(current: GatewayConfig, next: GatewayConfig): GatewayConfig {
  const { address, httpsAddress, certFile, keyFile } = current
  const certificate = next.httpsAddress === undefined ? { certFile, keyFile } : {}
  return Object.freeze({ ...next, ...certificate, address, httpsAddress })
}

/**
 * Adds the current values that are missing. The redirect token counts as missing if it is masked, as /proxy_stat shows it.
 * The caller checks the result, even if `value` is not a map.
 */
function completeReplacement(value: unknown, current: GatewayConfig): unknown {
  if (!isSection(value) || !isSection(value['proxy'])) return value
  const now = (describeConfig(current) as { readonly proxy: Section }).proxy
  const proxy: Record<string, unknown> = { ...value['proxy'] }
  for (const name of retainedNames) if (isBlank(proxy[name])) proxy[name] = now[name]
  const token = proxy['redirect-token']
  if (isBlank(proxy['redirect-token-file']) && (isBlank(token) || token === secretMask)) {
    const { redirectTokenFile, redirectToken } = current
    if (redirectTokenFile === undefined) proxy['redirect-token'] = redirectToken?.revealAll() ?? ''
    else Object.assign(proxy, { 'redirect-token': '', 'redirect-token-file': redirectTokenFile })
  } else if (token === secretMask) proxy['redirect-token'] = ''
  return { ...value, proxy }
}

/**
 * What a configuration that came over HTTP may change. Its sender administers the photos, not necessarily this machine. Paths
 * therefore stay as they are: otherwise a token would be enough to read any file that the daemon can read. The paths of `next`
 * that are already in use, and a problem for each other path.
 */
function pathsInUse(
  next: NamedPaths,
  current: GatewayConfig,
): { readonly paths: NamedPaths; readonly problems: readonly ConfigProblem[] } {
  const present = {
    cert_file: current.certFile,
    key_file: current.keyFile,
    'redirect-token-file': current.redirectTokenFile,
    root: current.root,
  }
  const names = Object.keys(present) as (keyof typeof present)[]
  const foreign = names.filter((name) => next[name] !== undefined && next[name] !== present[name])
  return {
    paths: Object.fromEntries(
      Object.entries(next).filter(([name]) => !foreign.some((each) => each === name)),
    ),
    problems: foreign.map((name) => ({ path: ['proxy', name], message: 'can be changed in the file only' })),
  }
}
