// The rows of the table, in its order.
import { coldRow } from './cold-get.mjs'
import { compactRow } from './compact.mjs'
import { earlierRow } from './earlier.mjs'
import { hotRows } from './hot-get.mjs'
import { largeRows } from './large.mjs'
import { mixedRow } from './mixed-get.mjs'
import { namesRows } from './names.mjs'
import { openRows } from './open-store.mjs'
import { putRows } from './put.mjs'
import { redisRow } from './redis-memory.mjs'
import { scanRow } from './scan-store.mjs'
import { tableRow } from './table-memory.mjs'

/** @type {readonly import('../report/row.mjs').Row[]} */
export const rows = [
  ...hotRows,
  coldRow,
  mixedRow,
  ...putRows,
  ...largeRows,
  compactRow,
  earlierRow,
  ...namesRows,
  ...openRows,
  scanRow,
  tableRow,
  redisRow,
]
