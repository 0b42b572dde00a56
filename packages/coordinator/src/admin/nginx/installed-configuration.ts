// Keeps the file of `--watch` up to date, and reloads nginx. Reports each event once, on standard error.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import { printNote } from '@backpack/command-line'
import { readIfThere, reloadNginx, replaceFile } from './configuration-file.js'
import { generateNginx } from './generate-nginx.js'
import type { NginxOptions } from './nginx-options.js'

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
      return `${path} is kept: the model has no shards.`
    if (text !== present) {
      const result = await replaceFile(path, text, { check: true })
      if (result.verdict === 'refused') return `${path} is kept: nginx refuses the new one.\n${result.reason}`
      printNote(`${path} is written.`)
      this.#reloadDue = true
    }
    if (!this.#reloadDue) return undefined
    const failureReason = await reloadNginx(path, this.#reloadCommand)
    if (failureReason !== undefined) return `nginx cannot be told to reload:\n${failureReason}`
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
