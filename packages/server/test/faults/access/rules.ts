// Judges one step by the views before and after it. Each fault begins with the rule that it breaks. Pure.
import type { View } from './look.js'
import {
  covers,
  dependsOnAcl,
  isOfObject,
  movedName,
  type Probe,
  probes,
  rightsIn,
  type Selector,
  showProbe,
} from './probes.js'
import type { Outcome } from './site.js'

/** What the owner has asked for. */
export interface Intent {
  /** A command or console action that changes settings must print even the changes that it was asked for. */
  readonly isSetting?: boolean
  readonly mayBeRefused?: boolean
  /** What must be open, or closed, after a success. */
  readonly opens?: Selector
  readonly closes?: Selector
  /** What must stay open if it was. */
  readonly keeps?: Selector
  /** What may change too, without a warning. */
  readonly mayOpen?: (probe: Probe, after: View) => boolean
  readonly mayClose?: Selector
}

export interface Change extends Intent, Outcome {
  readonly before: View
  readonly after: View
}

export const sentences = {
  opens: /Opens in bucket photos: anybody may (.*)/g,
  closes: /Closes in bucket photos: strangers can no longer (.*?)(?:, but can still|$)/gm,
  unnamed: /what you did not name: in bucket photos, anybody may (.*)/g,
  isPublic: /Bucket photos is public: anybody may (.*)/g,
}

/** Reports each rule once, with the first probe that breaks it. */
export function judge(change: Change): string[] {
  const { after, isDone, mayBeRefused } = change
  const faults = [...after.faults]
  if (!isDone && mayBeRefused !== true) faults.push('Intent: the step was refused')
  for (const rule of [judgeDescription, judgeOpening, judgeClosing, judgeIntent]) {
    const probe = probes.find((each) => rule(change, each) !== undefined)
    if (probe !== undefined) faults.push(`${rule(change, probe)}: the ${showProbe(probe)}`)
  }
  return faults
}

function judgeDescription({ after }: Change, probe: Probe): string | undefined {
  const { rights, listed, open, isMoving } = after
  if (!isObservable(after, probe)) return undefined
  // The file of the origin was in no list when the stranger asked for it.
  const isUnfetched = isMoving && probe.name === movedName
  const applying = rights.filter((right) => {
    if (isUnfetched && right.kind !== 'kept') return right.kind !== 'acl'
    return !dependsOnAcl(right) || listed.has(probe.name)
  })
  if (covers(applying, probe) === open.has(probe)) return undefined
  return `Description: described as ${open.has(probe) ? 'private, but open' : 'public, but closed'}`
}

function judgeOpening(change: Change, probe: Probe): string | undefined {
  const { before, after, output, isSetting, opens, mayOpen } = change
  // With ACLs, each version has its own access. Otherwise a new object has the access that was announced for its name.
  const isNew = after.mode === 'acls' && before.contents.get(probe.name) !== after.contents.get(probe.name)
  if (!after.open.has(probe) || !isObservable(before, probe) || (before.open.has(probe) && !isNew))
    return undefined
  const isNamed = opens?.(probe) === true || mayOpen?.(probe, after) === true
  const isWarned = covers(rightsIn(output, sentences.unnamed), probe)
  if (!isNamed && !isWarned) return 'Opening: neither named by the owner nor warned of'
  if (isSetting && !before.open.has(probe) && !covers(rightsIn(output, sentences.opens), probe))
    return 'Opening: not printed'
  return undefined
}

function judgeClosing(change: Change, probe: Probe): string | undefined {
  const { before, after, output, isSetting, closes, mayClose, keeps } = change
  if (!before.open.has(probe) || after.open.has(probe) || !exists(after, probe)) return undefined
  if (keeps?.(probe) === true) return 'Closing: had to stay public'
  if (mayClose?.(probe) === true) return undefined
  if (isSetting) return covers(rightsIn(output, sentences.closes), probe) ? undefined : 'Closing: not printed'
  return closes?.(probe) === true ? undefined : 'Closing: not named by the owner'
}

function judgeIntent({ after, isDone, opens, closes }: Change, probe: Probe): string | undefined {
  if (!isDone || !exists(after, probe)) return undefined
  if (after.open.has(probe)) return closes?.(probe) === true ? 'Intent: still open' : undefined
  return opens?.(probe) === true ? 'Intent: still closed' : undefined
}

export function warnsOfAccess(output: string): boolean {
  return /Warning: .*(?:private|prefix|anybody may|ACL)/.test(output)
}

function exists({ contents }: View, probe: Probe): boolean {
  return !isOfObject(probe) || contents.has(probe.name)
}

/** Only an image shows whether it has a watermark. */
function isObservable(view: View, probe: Probe): boolean {
  return probe.kind !== 'unmarked variant' || exists(view, probe)
}
