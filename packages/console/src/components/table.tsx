import type { ComponentChildren, VNode } from 'preact'
import { Button } from './layout.js'

/** The content of each column, by its title. */
export type Row = Readonly<Record<string, ComponentChildren>>

interface TableProps {
  readonly label: string
  readonly rows: readonly Row[]
  readonly isWarning?: (row: Row) => boolean
  /** Makes buttons of the titles. The caller sorts the rows. */
  readonly order?: {
    readonly column: string
    readonly direction: 'ascending' | 'descending'
    readonly onChange: (column: string) => void
  }
}

/** On a narrow screen it scrolls, also by keyboard. */
export function Table({ label, rows, isWarning, order }: TableProps): VNode {
  const heads = Object.keys(rows[0] ?? {}).map((head) => (
    <th scope="col" aria-sort={order?.column === head ? order.direction : undefined}>
      {order ? <Button label={head} onClick={() => order.onChange(head)} /> : head}
    </th>
  ))
  const cellsOf = (row: Row) => Object.values(row).map((cell) => <td>{cell}</td>)
  const lines = rows.map((row) => <tr class={isWarning?.(row) ? 'warning' : ''}>{cellsOf(row)}</tr>)
  if (rows.length === 0) return <p class="soft">None</p>
  return (
    <div class="card table" role="region" aria-label={label} tabIndex={0}>
      <table>
        <thead>
          <tr>{heads}</tr>
        </thead>
        <tbody>{lines}</tbody>
      </table>
    </div>
  )
}
