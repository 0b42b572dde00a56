// The reference of the stored records.
import { treePaths } from '../../packages/cluster-model/src/znode-paths.js'
import { type RecordRules, type ZnodeName, znodeTable } from '../../packages/cluster-model/src/znode-table.js'
import {
  dataFileTable,
  otherFileTable,
  storeFileTable,
} from '../../packages/server/src/directory/file-table.js'
import { dataFiles } from '../../packages/server/src/directory/data-directory.js'
import { code, prose, table } from './markdown.js'
import { readMembers } from './read-source.js'

const headers = [
  'Record',
  'Restart',
  'Restore',
  'Takeover',
  'Migration',
  'If absent',
  'If unreadable',
  'How "unknown" ends',
]
const titles = {
  configuration: 'Znodes of the configuration',
  evidence: 'Znodes on which a verdict rests',
  working: 'Other znodes',
}

export function renderRecords(): string[] {
  const members = readMembers('cluster-model/src/znode-paths.ts', 'treePaths')
  const describeZnode = (name: string) => {
    const path = treePaths[name as ZnodeName]
    const comment = members.find((member) => member.name === name)?.comment ?? ''
    return `${code(typeof path === 'string' ? path : path('<shard>'))}: ${prose(comment)}`
  }
  return [
    ...Object.entries(titles).flatMap(([kind, title]) => [
      `## ${title}`,
      table(
        headers,
        Object.entries(znodeTable)
          .filter(([, rules]) => rules.kind === kind)
          .map(([name, rules]) => rowOf(describeZnode(name), rules)),
      ),
    ]),
    '## Files of a server',
    table(
      headers,
      Object.entries({ ...dataFileTable, ...otherFileTable }).map(([name, rules]) =>
        rowOf(code((dataFiles as Record<string, string>)[name] ?? name), rules),
      ),
    ),
    '## State files of a store',
    table(
      headers,
      Object.entries(storeFileTable).map(([name, rules]) => rowOf(code(name), rules)),
    ),
  ]
}

function rowOf(record: string, rules: RecordRules): string[] {
  const fates = [rules.restart, rules.restore, rules.takeover, rules.migration].map((fate) =>
    typeof fate === 'string' ? fate : `only ${fate.map(code).join(', ')}`,
  )
  return [record, ...fates, rules.ifAbsent, rules.ifUnreadable, rules.unknownEnds]
}
