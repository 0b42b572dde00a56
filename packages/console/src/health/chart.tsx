import type { VNode } from 'preact'
import type { Parent } from '../components/layout.js'
import { formatDuration } from '../format.js'

export type Point = readonly [atMs: number, value: number]

interface ChartProps {
  readonly title: string
  readonly points: readonly Point[]
  readonly format: (value: number) => string
}

const height = 40
const spanMsMin = 60_000

/** The latest value, and a line of all of them from zero to their peak. */
export function Chart({ title, points, format, children }: Parent<ChartProps>): VNode {
  const [lastMs, latest] = points.at(-1) ?? []
  const spanMs = Math.max(spanMsMin, (lastMs ?? 0) - (points[0]?.[0] ?? 0))
  const peak = Math.max(0, ...points.map(([, value]) => value))
  const corners = points.map(([atMs, value]) => [
    100 - (((lastMs ?? 0) - atMs) / spanMs) * 100,
    height - (value / (peak || 1)) * (height - 2),
  ])
  const line = corners.join(' ')
  return (
    <li class="card">
      <h3>{title}</h3>
      <div class="number">{latest === undefined ? '…' : format(latest)}</div>
      <p class="soft">{children}</p>
      <svg class="chart" viewBox={`0 0 100 ${height}`} preserveAspectRatio="none" aria-hidden="true">
        <polygon points={`${corners[0]?.[0] ?? 100},${height} ${line} 100,${height}`} />
        <polyline points={line} />
      </svg>
      <small>
        Peak {format(peak)} in the last {formatDuration(spanMs)}
      </small>
    </li>
  )
}
