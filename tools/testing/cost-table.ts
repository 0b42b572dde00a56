// The table of what a stage of the tests has cost, in total and for its most expensive files. Pure.
import type { Cost } from './file-cost.js'

const shownFilesMax = 20

export interface FileCost extends Cost {
  readonly path: string
}

export interface StageCost {
  readonly name: string
  readonly wallMs: number
  /** The CPU time that belongs to no file, such as that of vitest transforming the sources. */
  readonly otherCpuMs: number
  readonly files: readonly FileCost[]
}

/** Every line begins with `|`, by which .ci/run finds the tables. */
export function costTable(
  { name, wallMs, otherCpuMs, files }: StageCost,
  filesMax = shownFilesMax,
): string[] {
  const sum = (field: keyof Cost) => files.reduce((total, file) => total + file[field], 0)
  const total = { wallMs, cpuMs: otherCpuMs + sum('cpuMs'), processStarts: sum('processStarts') }
  const expensive = files.toSorted((one, other) => other.cpuMs - one.cpuMs).slice(0, filesMax)
  return [
    row(['Wall', 'CPU', 'Starts'], `Stage: ${name}`),
    row(cellsOf(total), files.length === 0 ? 'In total' : `In total, for ${files.length} files`),
    ...expensive.map((file) => row(cellsOf(file), file.path)),
    '|',
  ]
}

function cellsOf({ wallMs, cpuMs, processStarts }: Cost): string[] {
  return [`${(wallMs / 1000).toFixed(1)} s`, `${(cpuMs / 1000).toFixed(1)} s`, String(processStarts)]
}

function row(cells: readonly string[], title: string): string {
  return `| ${cells.map((cell) => cell.padStart(9)).join('')}  ${title}`
}
