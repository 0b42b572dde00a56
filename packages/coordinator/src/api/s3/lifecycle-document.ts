// Reads and writes the document LifecycleConfiguration. A filter that was partly ignored would delete too much, so whatever is
// unknown, repeated or misplaced refuses the whole document. Pure, except for random ids.
import { type LifecycleRule, lifecycleLimits } from '@backpack/cluster-model'
import { childrenOf, type XmlElement } from '@backpack/protocol'
import { randomUUID } from 'node:crypto'
import { ApiError } from '../common/api-error.js'
import { checkedTags, readTag } from './tags.js'
import { element, fields, malformedXml, onlyChildren, textOf } from './xml.js'

type Filter = Pick<LifecycleRule, 'filterForm' | 'prefix' | 'tags' | 'sizeAboveBytes' | 'sizeBelowBytes'>

const conditions = ['Prefix', 'Tag', 'ObjectSizeGreaterThan', 'ObjectSizeLessThan']
const actions = ['Expiration', 'AbortIncompleteMultipartUpload', 'NoncurrentVersionExpiration']
const transitions = ['Transition', 'NoncurrentVersionTransition']
const datePattern = /^(\d{4}-\d\d-\d\d)(?:T00:00:00(?:\.0{1,9})?(?:Z|[+-]00:?00)?)?$/

/** Throws MalformedXML, InvalidArgument, InvalidRequest, InvalidTag and InvalidStorageClass. */
export function readLifecycle(document: XmlElement): LifecycleRule[] {
  const elements = onlyChildren(document, ['Rule'])
  if (elements.length === 0 || elements.length > lifecycleLimits.rulesMax)
    throw malformedXml(`it needs 1 to ${lifecycleLimits.rulesMax} rules`)
  const rules = elements.map(readRule)
  if (new Set(rules.map(({ id }) => id)).size < rules.length)
    throw invalid('Each rule needs an ID of its own')
  return rules
}

/** The children of the root element. */
export function writeLifecycle(rules: readonly LifecycleRule[]): string {
  return rules.map(writeRule).join('')
}

function readRule(rule: XmlElement): LifecycleRule {
  const children = onlyChildren(rule, ['ID', 'Status', 'Prefix', 'Filter', ...actions, ...transitions])
  if (children.some(({ name }) => transitions.includes(name)))
    throw new ApiError(
      'InvalidStorageClass',
      'Backpack has only the storage class STANDARD: remove the transitions',
    )
  const id = textOf(rule, 'ID') || randomUUID()
  if (id.length > lifecycleLimits.idLengthMax)
    throw invalid(`An ID may have at most ${lifecycleLimits.idLengthMax} characters`)
  const status = textOf(rule, 'Status')?.trim()
  if (status !== 'Enabled' && status !== 'Disabled') throw malformedXml('Status must be Enabled or Disabled')
  const filter = readFilter(rule)
  const [expiration, abort, noncurrent] = actions.map((name) => singleChild(rule, name))
  if (expiration === undefined && abort === undefined && noncurrent === undefined)
    throw new ApiError('InvalidRequest', 'Each rule needs at least one action')
  const read: LifecycleRule = {
    id,
    enabled: status === 'Enabled',
    ...filter,
    ...(expiration && readExpiration(expiration)),
    ...(abort && { abortAfterDays: daysIn(abort, ['DaysAfterInitiation']) }),
    ...(noncurrent && {
      noncurrentDays: daysIn(noncurrent, ['NoncurrentDays', 'NewerNoncurrentVersions']),
      noncurrentVersionsKept: numberIn(noncurrent, 'NewerNoncurrentVersions', 1, 100),
    }),
  }
  const isByObject = (filter.tags ?? filter.sizeAboveBytes ?? filter.sizeBelowBytes) !== undefined
  if (isByObject && (abort !== undefined || read.expiresDeleteMarkers === true)) {
    const action = abort?.name ?? 'ExpiredObjectDeleteMarker'
    throw new ApiError('InvalidRequest', `A rule with ${action} cannot filter by tags or size`)
  }
  return read
}

function readFilter(rule: XmlElement): Filter {
  const filter = singleChild(rule, 'Filter')
  const prefix = prefixIn(rule)
  if ((filter === undefined) === (prefix === undefined))
    throw malformedXml('each Rule needs either a Filter or a Prefix; an empty Filter matches all objects')
  if (filter === undefined) return { filterForm: 'Prefix', prefix }
  const [only, second] = onlyChildren(filter, [...conditions, 'And'])
  if (second !== undefined) throw malformedXml('a Filter has one condition: combine several with And')
  if (only?.name !== 'And') return readConditions(filter)
  if (onlyChildren(only, conditions).length === 0) throw malformedXml('And needs conditions')
  return { filterForm: 'And', ...readConditions(only) }
}

function readConditions(parent: XmlElement): Filter {
  // A Key alone selects the tags that have no value, not those with any value.
  const pairs = childrenOf(parent, 'Tag').map((tag) => readTag(tag, ''))
  const tags = checkedTags(pairs) && pairs.map(([key, value]) => ({ key, value }))
  const sizeAboveBytes = numberIn(parent, 'ObjectSizeGreaterThan', 0, Number.MAX_SAFE_INTEGER)
  const sizeBelowBytes = numberIn(parent, 'ObjectSizeLessThan', 1, Number.MAX_SAFE_INTEGER)
  if ((sizeAboveBytes ?? 0) >= (sizeBelowBytes ?? Number.POSITIVE_INFINITY))
    throw invalid('ObjectSizeGreaterThan must be less than ObjectSizeLessThan')
  return { prefix: prefixIn(parent), tags, sizeAboveBytes, sizeBelowBytes }
}

function readExpiration(expiration: XmlElement): Partial<LifecycleRule> {
  const [only, second] = onlyChildren(expiration, ['Days', 'Date', 'ExpiredObjectDeleteMarker'])
  // Some clients always send the default of this flag.
  const marker = textOf(expiration, 'ExpiredObjectDeleteMarker')?.trim()
  const count = expiration.children.length - (marker === 'false' && second !== undefined ? 1 : 0)
  if (only === undefined || count > 1)
    throw malformedXml('an Expiration needs one of Days, Date and ExpiredObjectDeleteMarker')
  if (marker !== undefined && marker !== 'true' && marker !== 'false')
    throw malformedXml('ExpiredObjectDeleteMarker must be true or false')
  const date = textOf(expiration, 'Date')
  return {
    expireAfterDays: numberIn(expiration, 'Days', 1, lifecycleLimits.daysMax),
    expireAtMs: date === undefined ? undefined : midnightOf(date.trim()),
    expiresDeleteMarkers: marker === undefined ? undefined : marker === 'true',
  }
}

function midnightOf(text: string): number {
  const [, day] = datePattern.exec(text) ?? []
  const timeMs = Date.parse(`${day}T00:00:00Z`)
  // Date.parse() takes 30 February for a day in March.
  if (timeMs >= 0 && new Date(timeMs).toISOString().startsWith(`${day}T`)) return timeMs
  throw invalid('Date must be midnight UTC, such as 2030-01-31T00:00:00Z')
}

function prefixIn(parent: XmlElement): string | undefined {
  const prefix = textOf(parent, 'Prefix')
  if (prefix === undefined) return undefined
  if (prefix.isWellFormed() && Buffer.byteLength(prefix) <= lifecycleLimits.prefixBytesMax) return prefix
  throw invalid(`A Prefix must be text of at most ${lifecycleLimits.prefixBytesMax} bytes`)
}

/** The first of the allowed names is that of the days, which are required. */
function daysIn(action: XmlElement, allowed: readonly [string, ...string[]]): number {
  onlyChildren(action, allowed)
  const days = numberIn(action, allowed[0], 1, lifecycleLimits.daysMax)
  if (days === undefined) throw malformedXml(`${action.name} needs ${allowed[0]}`)
  return days
}

function numberIn(parent: XmlElement, name: string, min: number, max: number): number | undefined {
  const text = textOf(parent, name)?.trim()
  if (text === undefined) return undefined
  if (!/^-?\d+$/.test(text)) throw malformedXml(`${name} must be a whole number`)
  if (Number(text) >= min && Number(text) <= max) return Math.abs(Number(text))
  throw invalid(`${name} must be from ${min} to ${max}`)
}

function singleChild(parent: XmlElement, name: string): XmlElement | undefined {
  const [child, second] = childrenOf(parent, name)
  if (second !== undefined) throw malformedXml(`${name} must occur once in a ${parent.name}`)
  return child
}

function invalid(message: string): ApiError {
  return new ApiError('InvalidArgument', message)
}

function writeRule(rule: LifecycleRule): string {
  const action = (name: string, values: Parameters<typeof fields>[0]) =>
    fields(values) === '' ? '' : element(name, fields(values))
  return element(
    'Rule',
    fields({ ID: rule.id }),
    writeFilter(rule),
    fields({ Status: rule.enabled ? 'Enabled' : 'Disabled' }),
    action('Expiration', {
      Days: rule.expireAfterDays,
      Date: rule.expireAtMs === undefined ? undefined : new Date(rule.expireAtMs).toISOString(),
      ExpiredObjectDeleteMarker: rule.expiresDeleteMarkers,
    }),
    action('NoncurrentVersionExpiration', {
      NoncurrentDays: rule.noncurrentDays,
      NewerNoncurrentVersions: rule.noncurrentVersionsKept,
    }),
    action('AbortIncompleteMultipartUpload', { DaysAfterInitiation: rule.abortAfterDays }),
  )
}

function writeFilter({ filterForm, prefix, tags = [], sizeAboveBytes, sizeBelowBytes }: Filter): string {
  const all = [
    fields({ Prefix: prefix }),
    ...tags.map(({ key, value }) => element('Tag', fields({ Key: key, Value: value }))),
    fields({ ObjectSizeGreaterThan: sizeAboveBytes, ObjectSizeLessThan: sizeBelowBytes }),
  ].join('')
  if (filterForm === 'Prefix') return all
  return element('Filter', filterForm === 'And' ? element('And', all) : all)
}
