import type { VNode } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import uPlot from 'uplot'
import { useEvent } from '../hooks.js'
import type { Parent } from './layout.js'
import { plotData, plotHeight, plotOptions, type Plotted, scales, units } from './plot-options.js'

interface ChartProps extends Plotted {
  readonly title: string
  /** The figure that sums the chart up. The children explain it. */
  readonly headline: string
}

/** A card with a chart. To the keyboard and to screen readers, the chart is a slider that reads the values of each time. */
export function Chart(props: Parent<ChartProps>): VNode {
  const { title, headline, timesMs, series, unit, scale = 'days', children } = props
  const { frame, chosen, choose } = usePlot(props)
  const last = Math.max(0, timesMs.length - 1)
  const at = Math.min(chosen ?? last, last)
  const time = timesMs[at] === undefined ? 'No figures yet' : scales[scale].exact(timesMs[at])
  const readings = series.flatMap(({ label, values: { [at]: value }, ...style }) =>
    value === undefined
      ? []
      : { ...style, label: `${label}: ${value === null ? 'unknown' : units[unit].exact(value)}` },
  )
  function onKeyDown(event: KeyboardEvent): void {
    const to = {
      ArrowLeft: at - 1,
      ArrowDown: at - 1,
      ArrowRight: at + 1,
      ArrowUp: at + 1,
      Home: 0,
      End: last,
    }[event.key]
    if (to === undefined || event.altKey || event.metaKey) return
    event.preventDefault()
    choose(Math.max(0, Math.min(to, last)))
  }
  return (
    <li class="card chart">
      <h3>{title}</h3>
      <div class="number">{headline}</div>
      <p class="soft">{children}</p>
      <div
        ref={frame}
        class="plot"
        role="slider"
        tabIndex={0}
        aria-label={title}
        aria-valuemin={0}
        aria-valuemax={last}
        aria-valuenow={at}
        aria-valuetext={[time, ...readings.map(({ label }) => label)].join('. ')}
        onKeyDown={onKeyDown}
        onFocus={() => choose(at)}
        onBlur={() => choose(undefined)}
      />
      <small class="legend" aria-hidden="true">
        <div class={chosen === undefined ? 'row' : 'row reading'}>
          {chosen !== undefined && <strong>{time}</strong>}
          {(chosen === undefined ? series : readings).map(({ label, shape, colour = 'accent' }) => (
            <span>
              <i class={shape} style={{ color: `var(--${colour})` }} /> {label}
            </span>
          ))}
          {chosen === undefined && series[0]?.values.includes(null) && (
            <span>
              <i class="unknown" /> No figures
            </span>
          )}
        </div>
      </small>
    </li>
  )
}

/** Keeps a plot in the element `frame`. `chosen` is the index of the time under the cursor. */
function usePlot(plotted: Plotted) {
  const { timesMs, series } = plotted
  const frame = useRef<HTMLDivElement>(null)
  const plot = useRef<uPlot>(null)
  const [chosen, setChosen] = useState<number>()
  const [darkScheme] = useState(() => matchMedia('(prefers-color-scheme: dark)'))
  useLayoutEffect(() => {
    const element = frame.current as HTMLDivElement
    const setCursor = ({ cursor }: uPlot) => setChosen(cursor.idx ?? undefined)
    const options = { ...plotOptions(plotted, element.clientWidth), plugins: [{ hooks: { setCursor } }] }
    const created = new uPlot(options, plotData(plotted), element)
    const observer = new ResizeObserver(() =>
      created.setSize({ width: element.clientWidth, height: plotHeight }),
    )
    observer.observe(element)
    plot.current = created
    return () => {
      observer.disconnect()
      created.destroy()
    }
  }, [series.length])
  useLayoutEffect(() => plot.current?.setData(plotData(plotted)), [timesMs, series])
  useEvent(darkScheme, 'change', () => plot.current?.redraw())
  function choose(at: number | undefined): void {
    const atMs = timesMs[at ?? -1]
    plot.current?.setCursor({ left: atMs === undefined ? -10 : plot.current.valToPos(atMs, 'x'), top: 0 })
  }
  return { frame, chosen, choose }
}
