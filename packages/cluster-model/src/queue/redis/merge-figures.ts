// Merges the figures of several servers into one set. Every task is on every server, so the numbers cannot simply be added up.
// Pure.
// total: for each target the larger of two numbers. One is the sum of the tasks for which each server is first in order. The other
// is the most tasks on any one server: when a server is unreachable or was wiped, the others have its tasks as deferred ones.
// leased: for each target the sum over the servers, because a task is leased only where it was claimed.
// due: for each target the sum of the due tasks on the servers that are first in order. Tasks whose first server is unreachable are
// added: the largest number of due deferred tasks on any one server.
// delayed: the rest.
import { asList, asNumber, asRows, asTexts } from './replies.js'
import type { QueueFigures } from '../replication-queue.js'

const targetFields = 6

interface ServerFigures {
  readonly oldestAgeMs: number
  readonly parked: number
  readonly old: number
  readonly needsRepair: readonly (readonly [string, number])[]
  readonly targets: ReadonlyMap<string, TargetFigures>
  readonly takesTasks: boolean
}

interface TargetFigures {
  readonly own: number
  readonly later: number
  readonly ownDue: number
  readonly laterDue: number
  readonly leased: number
}

/** `replies` are the results of the script `figures`. */
export function mergeFigures(replies: readonly unknown[], servers: number): QueueFigures {
  const all = replies.map(readFigures)
  const old = mostOf(all.map((each) => each.old))
  const sums = { due: old, delayed: 0, leased: 0, total: old }
  const byTarget: Record<string, number> = {}
  for (const to of new Set(all.flatMap(({ targets }) => [...targets.keys()]))) {
    const target = mergeTarget(all.flatMap(({ targets }) => targets.get(to) ?? []))
    sums.due += target.due
    sums.leased += target.leased
    sums.total += target.total
    sums.delayed += target.total - target.due - target.leased
    if (target.total > 0) byTarget[to] = target.total
  }
  const needsRepair: Record<string, number> = {}
  for (const [to, sinceMs] of all.flatMap((each) => each.needsRepair)) {
    needsRepair[to] = Math.min(sinceMs, needsRepair[to] ?? sinceMs)
  }
  return {
    ...sums,
    byTarget,
    parked: mostOf(all.map(({ parked }) => parked)),
    oldestAgeMs: sums.total === 0 ? 0 : mostOf(all.map(({ oldestAgeMs }) => oldestAgeMs)),
    needsRepair,
    serversUp: replies.length,
    serversTaking: all.filter(({ takesTasks }) => takesTasks).length,
    servers,
  }
}

function mergeTarget(found: readonly TargetFigures[]): Pick<QueueFigures, 'due' | 'leased' | 'total'> {
  const own = sumOf(found.map((each) => each.own))
  const total = Math.max(own, mostOf(found.map((each) => each.own + each.later)))
  const leased = Math.min(total, sumOf(found.map((each) => each.leased)))
  const laterDue = Math.min(total - own, mostOf(found.map((each) => each.laterDue)))
  const due = Math.min(total - leased, sumOf(found.map((each) => each.ownDue)) + laterDue)
  return { due, leased, total }
}

function readFigures(reply: unknown): ServerFigures {
  const [oldestAgeMs, parked, old, needsRepair, repairing, targets, takesTasks] = asList(reply)
  const rows = asRows(targets, targetFields).map(([to = '', ...counts]): [string, TargetFigures] => {
    const [own = 0, later = 0, ownDue = 0, laterDue = 0, leased = 0] = counts.map(Number)
    return [to, { own, later, ownDue, laterDue, leased }]
  })
  return {
    oldestAgeMs: asNumber(oldestAgeMs),
    parked: asNumber(parked),
    old: asNumber(old),
    needsRepair: [...asTimes(needsRepair), ...asTimes(repairing)],
    targets: new Map(rows),
    takesTasks: asNumber(takesTasks) === 1,
  }
}

function asTimes(reply: unknown): [string, number][] {
  const texts = asTexts(reply)
  return texts.flatMap((text, at) => (at % 2 === 0 ? [[text, Number(texts[at + 1])]] : []))
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, each) => sum + each, 0)
}

function mostOf(numbers: readonly number[]): number {
  return Math.max(0, ...numbers)
}
