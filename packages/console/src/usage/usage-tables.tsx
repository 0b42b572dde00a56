// The same columns for each bucket and for each day.
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { Button, focusHeading } from '../components/layout.js'
import { type Row, Table } from '../components/table.js'
import { countOf, formatBytes, formatDay, formatGrowth, formatNumber } from '../format.js'
import { currentRoute, hrefOf } from '../route.js'
import type { TrafficDay, TrafficOfBucket } from '../server/responses.js'

type Figures = Omit<TrafficOfBucket, 'name' | 'isRemoved'>
type Column = readonly [title: string, figure: keyof Figures, format: (value: number) => string]

const shortListRows = 5
const unknownRank = Number.MIN_SAFE_INTEGER

const sharedColumns: readonly Column[] = [
  ['Sent', 'bytesOut', formatBytes],
  ['Stored', 'storedBytes', formatBytes],
  ['Objects', 'objects', formatNumber],
  ['Received', 'bytesIn', formatBytes],
  ['Requests', 'requests', formatNumber],
  ['Client errors', 'clientErrors', formatNumber],
  ['Server errors', 'serverErrors', formatNumber],
]
const bucketColumns: readonly Column[] = [['Growth', 'growthBytes', formatGrowth], ...sharedColumns]
const dayColumns: readonly Column[] = [
  ...sharedColumns,
  ['Variant hits', 'variantHits', formatNumber],
  ['Variant misses', 'variantMisses', formatNumber],
]

/** `buckets` are in order of name. */
export function BucketTable({ buckets }: { buckets: readonly TrafficOfBucket[] }): VNode {
  const [column, setColumn] = useState('Growth')
  const [showsAll, setShowsAll] = useState(false)
  const figure = bucketColumns.find(([title]) => title === column)?.[1]
  const sorted = figure
    ? buckets.toSorted((a, b) => (b[figure] ?? unknownRank) - (a[figure] ?? unknownRank))
    : buckets
  const rows = sorted
    .slice(0, showsAll ? undefined : shortListRows)
    .map((bucket) => ({ Bucket: <BucketLink {...bucket} />, ...cellsOf(bucket, bucketColumns) }))
  return (
    <>
      <Table
        label="Buckets"
        rows={rows}
        order={{ column, direction: figure ? 'descending' : 'ascending', onChange: setColumn }}
      />
      {buckets.length > shortListRows && (
        <Button
          label={showsAll ? 'Show fewer' : `Show all ${countOf(buckets.length, 'bucket')}`}
          onClick={() => setShowsAll(!showsAll)}
        />
      )}
    </>
  )
}

export function DayTable({ days }: { days: readonly TrafficDay[] }): VNode {
  const rows = days
    .toReversed()
    .map((figures) => ({ Day: formatDay(figures.day), ...cellsOf(figures, dayColumns) }))
  return <Table label="Daily figures" rows={rows} />
}

export function BucketLink({ name, isRemoved }: { name: string; isRemoved?: boolean }): VNode {
  return (
    <a href={hrefOf({ ...currentRoute(), bucket: name })} title={name} onClick={focusHeading}>
      {isRemoved ? `${name} (removed)` : name}
    </a>
  )
}

function cellsOf(figures: Figures, columns: readonly Column[]): Row {
  return Object.fromEntries(
    columns.map(([title, figure, format]) => [
      title,
      figures[figure] === undefined ? '–' : format(figures[figure]),
    ]),
  )
}
