// `--watch`: keeps the file up to date with the model, and reloads nginx. Reports each event once, on standard error.
import type { ClusterSnapshot, ClusterWatch } from '@backpack/cluster-model'
import { printNote } from '@backpack/command-line'
import { anySignal, sleepUnlessAborted } from '@backpack/system'
import { readIfThere, reloadNginx, replaceFile } from './configuration-file.js'
import { generateNginx } from './generate-nginx.js'
import type { NginxOptions } from './nginx-options.js'

/** Changes that come closer together than this lead to one call. */
const settleMs = 300
/** How long to wait after a failed call. A change of the model ends the wait. */
const retryMs = 30_000

export class InstalledConfiguration {
  readonly path: string
  readonly #options: NginxOptions
  readonly #reloadCommand: string | undefined
  /** True at the start: an earlier process may have been killed between writing the file and reloading nginx. */
  #reloadDue = true
  #remarks = ''
  #failure: string | undefined

  constructor(path: string, options: NginxOptions, reloadCommand: string | undefined) {
    this.path = path
    this.#options = options
    this.#reloadCommand = reloadCommand
  }

  /**
   * Writes the file if the model requires a new text and nginx accepts it, then reloads nginx. Returns false if a step
   * failed and should be tried again.
   */
  async bringUpTo(snapshot: ClusterSnapshot): Promise<boolean> {
    const failure = await this.#try(snapshot)
    if (failure !== undefined && failure !== this.#failure) printNote(failure)
    this.#failure = failure
    return failure === undefined
  }

  async #try(snapshot: ClusterSnapshot): Promise<string | undefined> {
    const { path } = this
    const { text, warnings } = generateNginx(snapshot, this.#options)
    this.#remark([...snapshot.problems, ...warnings])
    const present = await readIfThere(path)
    // A root that was mistyped or emptied must not make all photos unavailable.
    if (present !== undefined && snapshot.shards.size === 0)
      return `${path} is unchanged: the cluster has no shards.`
    if (text !== present) {
      const result = await replaceFile(path, text, { check: true })
      if (result.verdict === 'refused')
        return `${path} is unchanged: nginx rejects the new configuration.\n${result.reason}`
      printNote(`${path} is written.`)
      this.#reloadDue = true
    }
    if (!this.#reloadDue) return undefined
    const failureReason = await reloadNginx(path, this.#reloadCommand)
    if (failureReason !== undefined) return `nginx could not be reloaded:\n${failureReason}`
    this.#reloadDue = false
    printNote('nginx reloads.')
    return undefined
  }

  #remark(remarks: readonly string[]): void {
    const text = remarks.map((remark) => `Warning: ${remark}.`).join('\n')
    if (text !== '' && text !== this.#remarks) printNote(text)
    this.#remarks = text
  }
}

/**
 * Calls `work` with the current model, then after each change. If `work` resolves to false, it is called again after 30 s.
 * Resolves when the signal is aborted and no call is in flight.
 */
export async function followModel(
  watch: ClusterWatch,
  work: (snapshot: ClusterSnapshot) => Promise<boolean>,
  { signal }: { signal: AbortSignal },
): Promise<void> {
  while (!signal.aborted) {
    const { snapshot } = watch
    const succeeded = await work(snapshot)
    if (watch.snapshot === snapshot) await change(watch, { signal, limitMs: succeeded ? undefined : retryMs })
    await sleepUnlessAborted(settleMs, { signal })
  }
}

/** Resolves at the next change, when the signal is aborted, or after `limitMs`. */
async function change(
  watch: ClusterWatch,
  { signal, limitMs }: { signal: AbortSignal; limitMs: number | undefined },
): Promise<void> {
  const changed = new AbortController()
  const stop = watch.onChange(() => changed.abort())
  const either = anySignal([changed.signal, signal])
  try {
    if (limitMs !== undefined) await sleepUnlessAborted(limitMs, { signal: either })
    else if (!either.aborted)
      await new Promise((resolve) => either.addEventListener('abort', resolve, { once: true }))
  } finally {
    stop()
  }
}
