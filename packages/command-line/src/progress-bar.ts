// The progress bar itself, drawn by cli-progress. It is loaded only for long-running work.
import { formatBytes, formatCount } from '@backpack/system'
import cliProgress from 'cli-progress'

const lineEveryMs = 5_000
/** The estimate of the time left uses this many redraws. */
const estimateRedraws = 50

export interface BarOptions {
  /** What is being done, such as 'uploading'. */
  readonly label: string
  /** The unit of `value` and `total`. If it is undefined, they are plain numbers. */
  readonly unit?: 'bytes' | undefined
}

export class ProgressBar {
  readonly #bar: cliProgress.SingleBar

  constructor(options: BarOptions) {
    this.#bar = new cliProgress.SingleBar(
      {
        stream: process.stderr,
        format: (settings, params) => draw(options, settings, params),
        noTTYOutput: true,
        notTTYSchedule: lineEveryMs,
        etaBuffer: estimateRedraws,
        hideCursor: true,
        gracefulExit: false,
        barsize: 24,
      },
      cliProgress.Presets.legacy,
    )
  }

  /** A total of 0 means that the total is unknown. */
  start(total: number, value: number): void {
    this.#bar.start(total, value)
  }

  update(total: number, value: number): void {
    this.#bar.setTotal(total)
    this.#bar.update(value)
  }

  stop(): void {
    this.#bar.stop()
  }
}

function draw(
  { label, unit }: BarOptions,
  settings: cliProgress.Options,
  { progress, value, total, eta }: cliProgress.Params,
): string {
  const show = unit === 'bytes' ? formatBytes : formatCount
  if (total === 0) return `${label} ${show(value)}`
  const bar = cliProgress.Format.BarFormat(progress, settings)
  const done = `${label} [${bar}] ${Math.floor(progress * 100)} %, ${show(value)} of ${show(total)}`
  return value < total && Number.isFinite(eta)
    ? `${done}, ${cliProgress.Format.TimeFormat(Math.ceil(eta), settings, 1)} left`
    : done
}
