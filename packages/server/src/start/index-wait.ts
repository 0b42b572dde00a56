// A server whose stores are open is not ready before they have their name indexes. This follows those builds during a wait.
import { nameOfStore } from '@backpack/cluster-model'
import type { Core } from '@backpack/coordinator/core'
import { ProgressDeadline } from '@backpack/system'
import type { OpenServer } from './open-server.js'

const stalledMsMax = 300_000
const everyMs = 1_000

/** Until it is disposed, it adds the builds to the server's report. */
export class IndexWait implements Disposable {
  /** Passes when no build has moved for five minutes. */
  readonly deadline = new ProgressDeadline(stalledMsMax)
  readonly #server: Pick<OpenServer, 'coordinator' | 'opening'>
  readonly #timer = setInterval(() => this.#look(), everyMs).unref()
  /** The highest progress so far, by title. So a build that keeps starting again does not extend the wait for ever. */
  readonly #progress = new Map<string, number>()

  constructor(server: Pick<OpenServer, 'coordinator' | 'opening'>) {
    this.#server = server
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
    this.deadline.stop()
    for (const title of this.#progress.keys()) this.#server.opening.end(title)
  }

  #look(): void {
    const { coordinator, opening } = this.#server
    const { snapshot } = coordinator
    for (const id of snapshot.servers.keys()) {
      const title = `Building the name index of ${nameOfStore(snapshot, 'store', id)}`
      const { indexBuilds = [] } = (coordinator.core as Core).status.nodeFigures(id) ?? {}
      const { progress } = indexBuilds.find(({ kind }) => kind === 'name-index') ?? {}
      if (progress === undefined) opening.end(title)
      else if (progress > (this.#progress.get(title) ?? -1)) {
        this.#progress.set(title, progress)
        this.deadline.note()
        opening.note(title, { done: progress, total: 1 })
      }
    }
  }
}
