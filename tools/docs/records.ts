// The reference of the stored records. What a missing or unreadable record means stays in the tables of the source.
import { treePaths } from '../../packages/cluster-model/src/znode-paths.js'
import { type RecordRules, type ZnodeName, znodeTable } from '../../packages/cluster-model/src/znode-table.js'
import {
  dataFileTable,
  otherFileTable,
  storeFileTable,
} from '../../packages/server/src/directory/file-table.js'
import { dataFiles } from '../../packages/server/src/directory/data-directory.js'
import { code, table } from './markdown.js'

export function renderRecords(): string[] {
  const pathOf = (name: string) => {
    const path = treePaths[name as ZnodeName]
    return typeof path === 'string' ? path : path('<shard>')
  }
  const fileOf = (name: string) => (dataFiles as Record<string, string>)[name] ?? name
  return [
    '### Znodes',
    renderTable(znodeTable, pathOf),
    '### Files of a server',
    renderTable({ ...dataFileTable, ...otherFileTable }, fileOf),
    '### State files of a store',
    renderTable(storeFileTable, (name) => name),
  ]
}

/** Records with the same fates share a row. */
function renderTable(
  records: Readonly<Record<string, RecordRules>>,
  nameOf: (key: string) => string,
): string {
  const groups = Map.groupBy(Object.entries(records), ([, { restore, takeover, migration }]) =>
    [restore, takeover, migration].map((fate) => (typeof fate === 'string' ? fate : 'part')).join(),
  )
  const rows = [...groups].map(([fates, group]) => [
    group.map(([key]) => code(nameOf(key))).join(', '),
    ...fates.split(','),
  ])
  return table(['Records', 'Restore', 'Takeover', 'Migration'], rows)
}
