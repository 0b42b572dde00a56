// The references of the error codes, the metrics and the alarms.
import { type AlarmCode, alarmCodes, alarmKinds } from '../../packages/coordinator/src/core/alarms/alarm.js'
import { generalRemedy } from '../../packages/coordinator/src/core/alarms/remedies.js'
import { code, DistinctTables, prose, readText, table } from './markdown.js'
import { readCalls, readMembers } from './read-source.js'

const errorSections = {
  'Store errors': [['store/src/errors.ts', 'errorCatalogue']],
  'Cluster errors': [['protocol/src/errors.ts', 'clusterErrorCatalogue']],
  'HTTP errors': [
    ['http-server/src/requests/request-fault.ts', 'faultStatuses'],
    ['coordinator/src/api/common/responses.ts', 'responseCatalogue'],
    ['store/src/http/response-codes.ts', 'responseCatalogue'],
  ],
} as const

/** The doc comment of a code is its meaning, followed by "Remedy: …". */
export function renderErrors(): string[] {
  const tables = new DistinctTables()
  return Object.entries(errorSections).flatMap(([title, catalogues]) => {
    const members = catalogues.flatMap(([path, name]) => readMembers(path, name))
    const rows = [...new Map(members.map((each) => [each.name, each])).values()].map((member) => {
      const [meaning = '', remedy] = prose(member.comment).split(' Remedy: ')
      if (remedy === undefined) throw new Error(`The code ${member.name} needs a doc comment with a remedy`)
      return [code(member.name), /\d{3}/.exec(member.source)?.[0] ?? '', meaning, remedy]
    })
    return [
      `## ${title}`,
      ...tables.render(title, ['Code', 'Status', 'Meaning', 'Remedy'], rows.toSorted(byFirstCell)),
    ]
  })
}

const metricFiles = {
  Traffic: 'coordinator/src/api/status/traffic-metrics.ts',
  Coordinator: 'coordinator/src/api/status/metrics.ts',
  Store: 'store/src/http/store-metrics.ts',
  Replicator: 'replicator/src/metrics.ts',
  'Image server': 'coordinator/src/api/images/serve/image-metrics.ts',
}

/** By the method of MetricsRegistry that creates the metric. */
const metricTypes: Readonly<Record<string, string>> = {
  set: 'gauge',
  labelled: 'gauge',
  total: 'counter',
  labelledTotal: 'counter',
  histogram: 'histogram',
  countedHistogram: 'histogram',
}

export function renderMetrics(): string[] {
  const statsd = (name: string) => readMembers('coordinator/src/core/status/statsd.ts', name)
  const statsdRows = [
    ...statsd('clusterGauges'),
    ...statsd('shardGauges').map((each) => ({ ...each, name: `<shard>.<rw|ro>.${each.name}` })),
    ...statsd('uploadMetrics').map((each) => ({ ...each, name: each.source.replaceAll("'", '') })),
  ].map(({ name, comment }) => [code(name), prose(comment)])
  return [
    ...Object.entries(metricFiles).flatMap(([title, path]) => [
      `## ${title} metrics`,
      table(['Metric', 'Type', 'Description'], metricRows(path).toSorted(byFirstCell)),
    ]),
    '## statsd metrics',
    table(['Metric', 'Description'], statsdRows),
  ]
}

function metricRows(path: string): string[][] {
  const prefix = /'(backpack_\w*)'/.exec(readText(`packages/${path}`))?.[1] ?? ''
  return readCalls(path).flatMap(({ method, strings: [name, help, ...labels] }) => {
    if (method === 'setRequests')
      return [[code(`${prefix}requests_total{method,status}`), 'counter', 'HTTP requests']]
    const type = metricTypes[method]
    if (type === undefined || help === undefined) return []
    const suffix = type === 'counter' && name?.endsWith('_total') !== true ? '_total' : ''
    return [
      [
        code(`${prefix}${name}${suffix}${labels.length === 0 ? '' : `{${labels.join(',')}}`}`),
        type,
        // The page says once that every counter begins at the start.
        prose(type === 'counter' ? help.replace(' since the start', '') : help),
      ],
    ]
  })
}

export function renderAlarms(): string[] {
  const rows = alarmCodes.map((name) => {
    const { severity, meaning } = alarmKinds[name]
    return [code(name), severity, `${prose(meaning)}.`, describeRemedies(name)]
  })
  return ['## Alarm codes', table(['Code', 'Severity', 'Meaning', 'Remedy'], rows)]
}

/** The remedy for one server, followed by those that differ from it. */
function describeRemedies(name: AlarmCode): string {
  const ofServer = generalRemedy(name, 'server')
  const others = Object.entries({
    'Several machines': generalRemedy(name, 'member'),
    'Separate daemons': generalRemedy(name, 'daemons'),
  }).filter(([, remedy]) => remedy.replaceAll('`backpack-cluster ', '`backpack ') !== ofServer)
  return [prose(ofServer), ...others.map(([setup, remedy]) => `**${setup}:** ${prose(remedy)}`)].join(' ')
}

function byFirstCell([one = '']: string[], [other = '']: string[]): number {
  return one < other ? -1 : 1
}
