// The table that the benchmark prints.
/** @import { Line } from '../../types.js' */

const heading = ['work', 'ours', 'theirs', 'ratio', 'goal', '', 'against']

/** @param {Line[]} lines */
export function formatTable(lines) {
  const rows = [heading, heading.map(() => '---'), ...lines.map(formatLine)]
  const widths = heading.map((_, column) => Math.max(3, ...rows.map((row) => row[column]?.length ?? 0)))
  const pad = (/** @type {string[]} */ row) =>
    widths.map((width, column) => (row[column] === '---' ? '-'.repeat(width) : row[column]?.padEnd(width)))
  return rows.map((row) => `| ${pad(row).join(' | ')} |`).join('\n')
}

/** @param {Line} line */
function formatLine({ work, unit, ours, theirs, value, goal, against = '', notes }) {
  const { least, most } = goal ?? {}
  const isMet = value >= (least ?? 0) && value <= (most ?? Number.POSITIVE_INFINITY)
  return [
    work,
    `${formatNumber(ours)} ${unit}`,
    theirs === undefined ? '' : `${formatNumber(theirs)} ${unit}`,
    theirs === undefined ? '' : value.toFixed(2),
    most !== undefined ? `≤ ${most}` : least !== undefined ? `≥ ${least}` : '',
    goal === undefined ? '' : isMet ? 'met' : 'missed',
    [against, ...notes].filter(Boolean).join('; '),
  ]
}

/** @param {number} value */
function formatNumber(value) {
  if (value >= 1000) return String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ',')
  return value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2)
}
