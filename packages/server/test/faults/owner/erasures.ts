// What the owner has erased. No read may return it, and after a day no disk may have it.
import { versionsIn } from './disk-contents.js'
import type { Reference } from './reference.js'
import type { Site } from './site.js'
import { eventually, Violation } from './violation.js'

interface Erased {
  /** The targets that have run since. */
  readonly targets: Set<string>
  /** It was current or in the trash. The parts of other versions may no longer name their object. */
  readonly wasKept: boolean
}

export class Erasures {
  readonly #site: Site
  readonly #reference: Reference
  readonly #erased = new Map<number, Erased>()
  #promotions = 0

  constructor(site: Site, reference: Reference) {
    this.#site = site
    this.#reference = reference
  }

  /** The server may be running or stopped. */
  async erase(target: string): Promise<void> {
    const [site, reference] = [this.#site, this.#reference]
    const { code } = await site.admin('erase', `photos/${target}`, '--yes')
    this.#followPromotions()
    const kept = new Set([...reference.live.values(), ...reference.retained(site.realMs)])
    for (const [id, key] of reference.keyOf.entries()) {
      if (target.endsWith('/') ? !key.startsWith(target) : key !== target) continue
      if (code === 0) {
        if (reference.live.get(key) === id) reference.change(key, undefined, site.realMs)
        if (!this.#erased.has(id)) this.#erased.set(id, { targets: new Set(), wasKept: kept.has(id) })
      } else reference.uncertain.add(key)
      reference.trash.delete(id)
    }
  }

  noteBackup(target: string): void {
    for (const { targets } of this.#erased.values()) targets.add(target)
  }

  /** An accident may destroy the only record of an erasure. A target that has run since must have it. */
  noteAccident(restoredTarget = ''): void {
    for (const [id, { targets }] of this.#erased) if (!targets.has(restoredTarget)) this.#erased.delete(id)
  }

  async requireUnread(read: (key: string) => Promise<number | string>): Promise<void> {
    this.#followPromotions()
    if (this.#site.url === undefined) return
    for (const key of new Set(this.#erased.keys().map((id) => this.#reference.keyOf[id]!))) {
      const found = await read(key)
      if (typeof found === 'number' && this.#erased.has(found))
        throw new Violation(`Erasure: version ${found} of ${key} has returned`)
    }
  }

  async requireGone(): Promise<void> {
    const site = this.#site
    this.#followPromotions()
    if (this.#erased.size === 0) return
    await site.stop()
    await site.wait(1)
    await site.start()
    await eventually(() => {
      const onDisks = versionsIn(site.disks.map(({ place }) => place))
      const left = onDisks.values().find((id) => this.#erased.get(id)?.wasKept)
      return left === undefined ? undefined : `Erasure: version ${left} is on a disk a day after \`erase\``
    })
  }

  #followPromotions(): void {
    if (this.#site.promotions > this.#promotions) this.noteAccident()
    this.#promotions = this.#site.promotions
  }
}
