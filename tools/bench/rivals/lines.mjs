// The lines of the table for one row.
import { required } from '../lists.mjs'
import { medianOf } from '../store/measure/interleave.mjs'
import { compare, cpu, single, speed } from '../store/report/row.mjs'
import { earlierKey, kinds } from './contenders.mjs'
import { titleOf } from './rows.mjs'
/** @import { Line, Runs } from '../types.js' */

const goals = { rival: 1.25, bare: { most: 2 }, wide: { most: 2 } }
const projectedCores = 8

/** @param {string} key @param {import('./rows.mjs').Row} row @param {Record<string, Runs<'perSecond' | 'cpuUs' | 'busiestUs' | 'ownDeviceBytes'>>} all */
export function linesOf(key, row, all) {
  const measured = Object.entries(kinds).flatMap(([name, kind]) => {
    const runs = all[name]
    return runs === undefined ? [] : [{ ...kind, name, runs }]
  })
  const rivals = measured.filter(({ role }) => role === 'rival')
  const [better] = rivals.sort((a, b) => medianOf(b.runs, 'perSecond') - medianOf(a.runs, 'perSecond'))
  return measured.flatMap(({ name, label, role, runs: ours }) => {
    const heading = { key, work: `${titleOf(row)}: ${label}` }
    const notes = [`${Math.round(medianOf(ours, 'cpuUs'))} ${cpu.unit}`]
    if (row.sample !== undefined)
      notes.push(`${(medianOf(ours, 'ownDeviceBytes') / 1e3).toFixed(1)} KB from the device each`)
    if (row.group !== undefined) notes.push(...projectionOf(ours, role === 'rival'))
    /** @type {Line[]} */
    const lines = []
    if (role === 'ours' && better !== undefined) {
      // More workers than cores only show how the work is shared.
      const goal = required(kinds[name]).workers === '8' ? undefined : { least: row.least ?? goals.rival }
      lines.push(compare({ ...heading, ...speed, goal }, { ours, theirs: better.runs }, better.label, notes))
    } else
      lines.push(
        Object.assign(single({ ...heading, ...speed }, medianOf(ours, 'perSecond'), notes), {
          runs: { ours },
        }),
      )
    for (const { label: against, runs: theirs } of role === 'ours' ? rivals.slice(1) : [])
      lines.push(compare({ ...heading, ...speed }, { ours, theirs }, against))
    const { store, two, [earlierKey(name)]: earlier } = all
    if (name === 'wide' && two !== undefined)
      lines.push(compare({ ...heading, ...cpu, goal: goals.wide }, { ours, theirs: two }, '2 disks'))
    if (name === 'start' && store !== undefined)
      lines.push(compare({ ...heading, ...cpu, goal: goals.bare }, { ours, theirs: store }, 'a bare store'))
    if (earlier !== undefined)
      for (const figure of [speed, cpu])
        lines.push(compare({ ...heading, ...figure }, { ours, theirs: earlier }, 'the other checkout'))
    return lines
  })
}

/**
 * The rate at which either all cores or the busiest thread would be saturated. Go moves work between its threads, so none of them limits it.
 * @param {Runs<'cpuUs' | 'busiestUs'>} runs @param {boolean} sharesThreads
 */
function projectionOf(runs, sharesThreads) {
  const [totalUs, busiestUs] = [medianOf(runs, 'cpuUs'), medianOf(runs, 'busiestUs')]
  const perSecond = 1e6 / Math.max(totalUs / projectedCores, sharesThreads ? 0 : busiestUs)
  const share = sharesThreads ? [] : [`${Math.round((100 * busiestUs) / totalUs)} % on the busiest thread`]
  return [...share, `projection for ${projectedCores} cores: ${Math.round(perSecond)}/s`]
}
