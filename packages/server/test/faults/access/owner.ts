// Takes one step at a time, has it judged, and remembers what later steps need.
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { look, type View } from './look.js'
import { movedName, names, probes } from './probes.js'
import { type Intent, judge } from './rules.js'
import type { Outcome, Site } from './site.js'

/** What a restore takes back to the time of its backup. */
interface Memory {
  startOptions: string[]
  /** Whether each version was public when it was last seen, by "NAME LABEL". It begins when ACLs are turned on. */
  readonly wasPublic: Map<string, boolean>
  /** The labels that were ever private by an ACL. */
  readonly everPrivate: Set<string>
  move?: { readonly folder: string; readonly id: number; looks: number; isRunning: boolean }
}

export class Owner {
  readonly site: Site
  readonly random: SeededRandom
  readonly faults: string[] = []
  readonly counts = { steps: 0, refusals: 0, openings: 0, closings: 0 }
  /** Since the last restore. */
  views: View[] = []
  memory: Memory = { startOptions: [], wasPublic: new Map(), everPrivate: new Set() }
  backup: { readonly target: string; readonly view: View; readonly memory: Memory } | undefined

  constructor(site: Site, random: SeededRandom) {
    this.site = site
    this.random = random
  }

  get view(): View {
    return this.views.at(-1)!
  }

  get existing(): string[] {
    return names.filter((name) => this.view.contents.has(name))
  }

  get movedKey(): string {
    const { id = 0, looks = 0 } = this.memory.move ?? {}
    return `${movedName}-${id}-${looks}.png`
  }

  isPublic(name: string, { open }: View = this.view): boolean {
    return open.has(probes.find((probe) => probe.kind === 'original' && probe.name === name)!)
  }

  /** Call it after each action. */
  async check(outcome: Outcome, intent: Intent = {}): Promise<void> {
    const { move, wasPublic, everPrivate } = this.memory
    if (move?.isRunning) move.looks++
    const after = await look(this.site, this.movedKey)
    const before = this.views.at(-1) ?? after
    this.views.push(after)
    this.counts.steps++
    this.counts.refusals += Number(!outcome.isDone)
    this.counts.openings += Number([...after.open].some((probe) => !before.open.has(probe)))
    this.counts.closings += Number([...before.open].some((probe) => !after.open.has(probe)))
    const states = [...after.contents].map(
      ([name, label]) => `${name} is ${this.isPublic(name) ? 'public' : 'private'} ${label}`,
    )
    this.site.transcript.push(`# After step ${this.counts.steps}: ${states.join(', ')}`)
    for (const fault of judge({ ...outcome, ...intent, before, after })) this.report(fault)

    if (after.mode !== 'acls') return wasPublic.clear()
    for (const [name, label] of after.contents) {
      wasPublic.set(`${name} ${label}`, this.isPublic(name))
      if (!this.isPublic(name)) everPrivate.add(label)
    }
  }

  /** The sequence goes on, so that one run shows all its faults. */
  report(fault: string): void {
    this.faults.push(`Step ${this.counts.steps}. ${fault}`)
    this.site.transcript.push(`# FAULT. ${fault}`)
  }
}
