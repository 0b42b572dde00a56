// Shows the progress and the result of a repair.
import {
  type NamedStores,
  nameOfStore,
  type NodeDifferences,
  programFor,
  type RepairResult,
  type RepairState,
} from '@backpack/cluster-model'
import { showName } from '@backpack/command-line'
import { countOf, describeAge, formatCount } from '@backpack/system'
import type { ShardRepairView } from './follow-repairs.js'

const lineEveryMs = 5_000
const upAndClear = '\u001b[1A\u001b[2K'

/** One line for a shard that is not finished. */
export function renderProgress({ shard, state }: ShardRepairView): string {
  if (state === undefined || state.phase === 'done') return `Shard ${shard}: waiting to start`
  const by = `on ${showName(state.by.hostname)}`
  if (state.phase === 'comparing') return `Shard ${shard}: comparing, ${by}`
  return `Shard ${shard}: ${describeCopies(state)}, ${by}`
}

function describeCopies({ dryRun, done, total, restMs }: RepairState): string {
  if (dryRun) return `comparing names, ${countOf(total, 'difference')} so far`
  const percent = total === 0 ? 0 : Math.floor((100 * done) / total)
  const rest = restMs === undefined || done >= total ? '' : `, about ${describeAge(restMs)} left`
  return `${formatCount(done)} of ${formatCount(total)} copied (${percent} %)${rest}`
}

/** How the repair of a shard ended. */
export function renderResult(
  shard: string,
  result: RepairResult | undefined,
  { dryRun, model }: { readonly dryRun: boolean; readonly model: NamedStores },
): string[] {
  if (result === undefined) return [`Shard ${shard}: the replicator did not report a result`]
  const { equal, copied, deleted, superseded = 0, nodes, problems } = result
  const changes = [
    ...(copied > 0 ? [`${countOf(copied, 'photo')} copied`] : []),
    ...(deleted > 0 ? [`${countOf(deleted, 'delete')} passed on`] : []),
    ...(superseded > 0
      ? [`${countOf(superseded, 'superseded replica')} ${dryRun ? 'found' : 'deleted'}`]
      : []),
  ]
  const what = result.node === undefined ? 'its stores' : nameOfStore(model, 'store', result.node)
  const sound = result.node === undefined ? 'are equal' : 'has everything'
  const isIncomplete = problems.length > 0 || result.nodesEqual === true
  const outcome = equal ? `${what} ${sound}` : isIncomplete ? 'NOT COMPLETE' : `${what} DIFFER`
  const found = dryRun
    ? Object.entries(nodes).flatMap(([id, each]) => describeNode(nameOfStore(model, 'store', id), each))
    : []
  return [
    `Shard ${shard}: ${[...changes, outcome].join(', ')}`,
    ...[...found, ...problems].map((line) => `  ${showName(line)}`),
    ...(result.hasOnlyLosses === true
      ? [`  \`${programFor(model)} lost\` lists them, and shows the choices.`]
      : []),
  ]
}

function describeNode(name: string, { missing, extra, different, damaged }: NodeDifferences): string[] {
  const phrases = [
    ...(missing > 0 ? [`lacks ${countOf(missing, 'photo')}`] : []),
    ...(different > 0 ? [`has an older version of ${formatCount(different)}`] : []),
    ...(damaged > 0 ? [`has ${formatCount(damaged)} damaged`] : []),
    ...(extra > 0 ? [`still has ${formatCount(extra)} that were deleted`] : []),
  ]
  return phrases.length === 0 ? [] : [`${name} ${phrases.join(', ')}`]
}

/** Lines on standard error that change. On a terminal they are overwritten, elsewhere they are printed every few seconds. */
export class ProgressLines {
  #drawn = 0
  #last = ''
  #printedAtMs = performance.now()

  show(lines: readonly string[]): void {
    const text = lines.map((line) => `${line}\n`).join('')
    if (text === this.#last) return
    if (process.stderr.isTTY) {
      // A terminal may not know its size.
      const { rows, columns } = process.stderr
      const visible = lines.slice(0, (rows || 24) - 2).map((line) => line.slice(0, (columns || 80) - 1))
      process.stderr.write(`${upAndClear.repeat(this.#drawn)}${visible.map((line) => `${line}\n`).join('')}`)
      this.#drawn = visible.length
    } else {
      if (performance.now() - this.#printedAtMs < lineEveryMs) return
      process.stderr.write(text)
      this.#printedAtMs = performance.now()
    }
    this.#last = text
  }

  /** Leaves nothing on a terminal. */
  clear(): void {
    if (process.stderr.isTTY) process.stderr.write(upAndClear.repeat(this.#drawn))
    this.#drawn = 0
  }
}
