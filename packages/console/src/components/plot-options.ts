// How uPlot draws the console's charts: axes, ticks and the colours of the current scheme.
import uPlot from 'uplot'
import { dayMs, formatBytes, formatCompact, formatDay, formatNumber } from '../format.js'

export interface Series {
  readonly label: string
  /** One for each time. Null is unknown, and leaves a gap. Undefined is no sample, so a line continues. */
  readonly values: readonly (number | null | undefined)[]
  /** Bars are stacked, the first at the bottom. */
  readonly shape: 'bars' | 'area' | 'dashes'
  /** A variable of console.css. Default: `accent`. */
  readonly colour?: 'info' | 'edge' | 'critical'
}

export interface Plotted {
  /** In ascending order. */
  readonly timesMs: readonly number[]
  readonly series: readonly Series[]
  readonly unit: keyof typeof units
  /** Days are in UTC, and minutes in the browser's zone. Default: `days`. */
  readonly scale?: keyof typeof scales
}

export const plotHeight = 170
const minuteMs = 60_000

function stepsOf(base: number): number[] {
  const factors = [1, 2, 5, 10, 20, 50, 100, 200, base / 2]
  return [0, 1, 2, 3, 4, 5].flatMap((power) => factors.map((factor) => factor * base ** power))
}

export const units = {
  bytes: { steps: stepsOf(1024), tick: formatBytes, exact: formatBytes },
  count: { steps: stepsOf(1000), tick: formatCompact, exact: formatNumber },
  rate: { steps: stepsOf(1000), tick: formatCompact, exact: (value: number) => `${formatNumber(value)}/s` },
}

export const scales = {
  days: {
    steps: [1, 2, 7, 14, 28, 56, 112].map((days) => days * dayMs),
    range: (firstMs: number, lastMs: number): uPlot.Range.MinMax => [firstMs - dayMs / 2, lastMs + dayMs / 2],
    tick: (atMs: number) => formatDay(atMs, { month: 'short', day: 'numeric' }),
    exact: (atMs: number) => formatDay(atMs),
  },
  minutes: {
    steps: [1, 2, 5, 15, 30].map((minutes) => minutes * minuteMs),
    range: (firstMs: number, lastMs: number): uPlot.Range.MinMax => [
      Math.min(firstMs, lastMs - 2 * minuteMs),
      lastMs,
    ],
    tick: (atMs: number) => new Date(atMs).toLocaleTimeString(undefined, { timeStyle: 'short' }),
    exact: (atMs: number) => new Date(atMs).toLocaleTimeString(),
  },
}

/** Each bar includes those below it. The series are reversed, so that the lower bars are painted over it. */
export function plotData({ timesMs, series }: Plotted): uPlot.AlignedData {
  const stacked = series.map(({ shape, values }, level) => {
    const below = shape === 'bars' ? series.slice(0, level) : []
    return values.map((value, at) =>
      typeof value === 'number' ? below.reduce((sum, lower) => sum + (lower.values[at] ?? 0), value) : value,
    )
  })
  return [[...timesMs], ...stacked.toReversed()]
}

export function plotOptions({ series, unit, scale = 'days' }: Plotted, width: number): uPlot.Options {
  const [x, y] = [scales[scale], units[unit]]
  const axis = { stroke: () => colourOf('soft'), font: '12px system-ui, sans-serif' }
  const line = { stroke: () => colourOf('line'), width: 1 }
  return {
    width,
    height: plotHeight,
    padding: [10, scale === 'days' ? 20 : 28, 0, 0],
    legend: { show: false },
    cursor: { y: false, points: { show: false }, drag: { x: false, y: false } },
    scales: {
      x: {
        time: false,
        range: ({ data: [times] }) => x.range(times[0] ?? Date.now(), times.at(-1) ?? Date.now()),
      },
      y: { range: (_plot, _min, max) => [0, Math.max(1, max * 1.08)] },
    },
    axes: [
      {
        ...axis,
        size: 26,
        space: scale === 'days' ? 52 : 64,
        incrs: x.steps,
        grid: { show: false },
        ticks: { ...line, size: 4 },
        values: (_plot, ticks) => ticks.map(x.tick),
      },
      {
        ...axis,
        size: unit === 'bytes' ? 62 : 44,
        space: 26,
        incrs: y.steps,
        grid: line,
        ticks: { show: false },
        values: (_plot, ticks) => ticks.map(y.tick),
      },
    ],
    series: [{}, ...series.map(styleOf).toReversed()],
    hooks: { drawClear: [shadeUnknown] },
  }
}

function styleOf({ shape, colour }: Series): uPlot.Series {
  const stroke = () => colourOf(colour ?? 'accent')
  if (shape === 'dashes') return { stroke, width: 2, pxAlign: 0, dash: [6, 6], points: { show: false } }
  if (shape === 'area') {
    const points = { show: false, size: 6, fill: stroke, filter: lonePoints }
    return { stroke, width: 2, pxAlign: 0, fill: () => `${stroke()}26`, points }
  }
  const paths = uPlot.paths.bars?.({ size: [0.75, 40] })
  return { fill: stroke, width: 0, points: { show: false }, ...(paths && { paths }) }
}

/** A value without a neighbour has no line, as on the first day. */
function lonePoints({ data }: uPlot, series: number): number[] {
  const has = (at: number) => typeof data[series]?.[at] === 'number'
  return [...data[0].keys()].filter((at) => has(at) && !has(at - 1) && !has(at + 1))
}

/** Otherwise a day without figures would look like a day without traffic. */
function shadeUnknown(plot: uPlot): void {
  const { ctx, bbox, data } = plot
  const edgeAt = (atMs: number) => Math.round(plot.valToPos(atMs, 'x', true))
  ctx.save()
  ctx.fillStyle = colourOf('well')
  for (const [at, atMs] of data[0].entries()) {
    const left = edgeAt(atMs - dayMs / 2)
    if (data[1]?.[at] === null) ctx.fillRect(left, bbox.top, edgeAt(atMs + dayMs / 2) - left, bbox.height)
  }
  ctx.restore()
}

function colourOf(name: string): string {
  return getComputedStyle(document.body).getPropertyValue(`--${name}`).trim()
}
