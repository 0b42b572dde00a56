// Translates between bucket policies and what anybody may do in a bucket. A policy is carried out exactly, or refused whole. Pure.
import { type AnonymousAccess, matchesPattern, sumOfAccess } from '@backpack/cluster-model'
import { ApiError } from '../../common/api-error.js'

/** Amazon's limit. */
export const policyBytesMax = 20 * 1024

const versions = ['2012-10-17', '2008-10-17']
const getObject = 's3:GetObject'
const listBucket = 's3:ListBucket'
const getLocation = 's3:GetBucketLocation'
const getVersion = 's3:GetObjectVersion'
const shownCharsMax = 100

type Fields = Readonly<Record<string, unknown>>

interface Grants {
  readonly objects: string[]
  readonly versions: string[]
  readonly listings: string[]
  location: boolean
}

/** Throws MalformedPolicy, or NotImplemented for a valid policy that asks for more than anonymous reading and listing. */
export function parsePolicy(text: string, bucket: string): AnonymousAccess {
  const policy = fieldsOf(parseStrictly(text), 'The policy')
  const unknown = Object.keys(policy).find((name) => !['Version', 'Id', 'Statement'].includes(name))
  if (unknown !== undefined) throw malformed(`The policy has the unknown element ${shown(unknown)}`)
  const { Version: version = versions[0], Statement: given = [] } = policy
  if (!versions.some((each) => each === version)) throw malformed(`The Version must be ${versions[0]}`)
  const statements: unknown[] = Array.isArray(given) ? given : [given]
  if (!('Statement' in policy)) throw malformed('The policy needs a Statement')
  const grants: Grants = { objects: [], versions: [], listings: [], location: false }
  for (const [index, statement] of statements.entries()) {
    try {
      addStatement(grants, fieldsOf(statement, 'A statement'), bucket)
    } catch (error) {
      if (!(error instanceof ApiError)) throw error
      throw new ApiError(error.apiCode, `Statement ${index + 1}: ${error.message}`)
    }
  }
  // An object has only its current version, so this action adds nothing to GetObject. Alone, it would require a versionId.
  const isCovered = (pattern: string) => matchesPattern(grants.objects, pattern)
  const alone = grants.versions.find((pattern) => !isCovered(pattern))
  if (alone !== undefined) throw unsupported(`${getVersion} on ${shown(alone)} without ${getObject}`)
  return sumOfAccess({ ...grants, writes: false })
}

function addStatement(grants: Grants, statement: Fields, bucket: string): void {
  const { Sid: _, Effect: effect, Principal, Action, Resource, Condition, ...others } = statement
  for (const name of Object.keys(others)) {
    if (/^Not(?:Principal|Action|Resource)$/.test(name)) throw unsupported(name)
    throw malformed(`${shown(name)} is not an element of a statement`)
  }
  if (effect === 'Deny') throw unsupported('the Effect Deny')
  if (effect !== 'Allow') throw malformed('The Effect must be Allow')
  checkPrincipal(Principal)
  const actions = textsOf(Action, 'Action').map(actionOf)
  const resources = textsOf(Resource, 'Resource').map((resource) => patternOf(resource, bucket))
  const objects = resources.filter((pattern) => pattern !== undefined)
  const namesBucket = resources.includes(undefined)
  const prefixes = prefixesOf(Condition)
  for (const action of actions) {
    if (prefixes !== undefined && action !== listBucket) throw unsupported(`a Condition on ${action}`)
    const isOnObjects = action === getObject || action === getVersion
    if (isOnObjects ? objects.length === 0 : !namesBucket) {
      const needed = isOnObjects ? `${arnOf(bucket)}/*` : arnOf(bucket)
      throw malformed(
        `${action} does not apply to any Resource of the statement: it needs one like ${needed}`,
      )
    }
    if (action === getObject) grants.objects.push(...objects)
    else if (action === getVersion) grants.versions.push(...objects)
    else if (action === listBucket) grants.listings.push(...(prefixes ?? ['*']))
    else grants.location = true
  }
}

function checkPrincipal(principal: unknown): void {
  if (principal === '*') return
  const kinds = Object.entries(fieldsOf(principal, 'A Principal other than "*"'))
  if (kinds.length === 0) throw malformed('The Principal is empty')
  for (const [kind, names] of kinds) {
    const other = textsOf(names, 'The Principal').find((name) => kind !== 'AWS' || name !== '*')
    if (other !== undefined) throw unsupported(`the Principal ${shown(`${kind}: ${other}`)}`)
  }
}

/** The names of actions are not case-sensitive. */
function actionOf(name: string): string {
  const action = [getObject, getVersion, listBucket, getLocation].find(
    (each) => each.toLowerCase() === name.toLowerCase(),
  )
  if (action === undefined) throw unsupported(`the Action ${shown(name)}`)
  return action
}

/** The pattern for the keys of a resource. Undefined for the bucket itself. */
function patternOf(resource: string, bucket: string): string | undefined {
  const arn = arnOf(bucket)
  if (resource === arn) return undefined
  if (!resource.startsWith(`${arn}/`) || resource === `${arn}/`)
    throw malformed(`The Resource ${shown(resource)} must be ${arn}, or ${arn}/ and a key or a prefix with *`)
  return checkedPattern(resource.slice(arn.length + 1), { hasWildcards: true })
}

/** The patterns that a condition allows as the prefix of a listing. Undefined without a condition. */
function prefixesOf(condition: unknown = {}): string[] | undefined {
  const [first, second] = Object.entries(fieldsOf(condition, 'The Condition'))
  if (first === undefined) return undefined
  if (second !== undefined) throw unsupported('a Condition with several operators')
  const [operator, operands] = first
  if (operator !== 'StringEquals' && operator !== 'StringLike')
    throw unsupported(`the Condition ${shown(operator)}`)
  const keys = Object.entries(fieldsOf(operands, operator))
  const other = keys.find(([key], index) => index > 0 || key.toLowerCase() !== 's3:prefix')
  if (other !== undefined) throw unsupported(`a Condition on ${shown(other[0])}`)
  return textsOf(keys[0]?.[1], 's3:prefix').flatMap((text) => {
    const pattern = checkedPattern(text, { hasWildcards: operator === 'StringLike' || text.endsWith('*') })
    // mc writes this for `bucket/a/*`. It means a prefix that ends in a literal *, which no pattern can express: it allows nothing.
    return operator === 'StringLike' || !text.endsWith('*') ? pattern : []
  })
}

function checkedPattern(text: string, { hasWildcards }: { readonly hasWildcards: boolean }): string {
  // mc appends a * even to a prefix that ends in one.
  const pattern = text.replace(/(?<!\*)\*+$/, '*')
  if (text.includes('${')) throw unsupported(`the variable in ${shown(text)}`)
  if (/[*?]/.test(hasWildcards ? pattern.replace(/\*$/, '') : text))
    throw unsupported(`the wildcard in ${shown(text)}`, wildcardAdvice)
  return pattern
}

/** JSON.parse() keeps the last of two members with one name, which would drop a statement or a condition unnoticed. */
function parseStrictly(text: string): unknown {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch {
    throw malformed('The policy is not valid JSON')
  }
  const objects: Set<unknown>[] = []
  for (const [token, name, colon] of text.matchAll(/("(?:[^"\\]|\\.)*")(\s*:)?|[{}]/g)) {
    if (token === '{') objects.push(new Set())
    else if (token === '}') objects.pop()
    else if (name !== undefined && colon !== undefined) {
      const member = String(JSON.parse(name))
      if (objects.at(-1)?.has(member) === true) throw malformed(`The element ${shown(member)} appears twice`)
      objects.at(-1)?.add(member)
    }
  }
  return value
}

function fieldsOf(value: unknown, what: string): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw malformed(`${what} must be a JSON object`)
  return value as Fields
}

function textsOf(value: unknown, what: string): string[] {
  const values: unknown[] = Array.isArray(value) ? value : [value]
  if (values.length > 0 && values.every((each) => typeof each === 'string')) return values
  throw malformed(`${what} must be a string or a list of strings`)
}

/** Undefined if nothing is granted. The statements have the form that `mc anonymous` recognises and edits. */
export function formatPolicy(access: AnonymousAccess, bucket: string): string | undefined {
  const { objects, listings, location, writes } = access
  const arn = arnOf(bucket)
  const listing = (operator: string, prefixes: readonly string[]) =>
    prefixes.length === 0 ? [] : allow([listBucket], [arn], { [operator]: { 's3:prefix': prefixes } })
  const onBucket = [
    ...(location ? [getLocation] : []),
    ...(listings.includes('*') ? [listBucket] : []),
    ...(writes ? ['s3:ListBucketMultipartUploads'] : []),
  ]
  const writing = [
    's3:AbortMultipartUpload',
    's3:DeleteObject',
    's3:ListMultipartUploadParts',
    's3:PutObject',
  ]
  const exact = listings.filter((pattern) => !pattern.endsWith('*'))
  const like = listings.filter((pattern) => pattern.endsWith('*') && pattern !== '*')
  const readable = objects.filter((pattern) => !writes || pattern !== '*').map((each) => `${arn}/${each}`)
  const statements = [
    ...allow(onBucket, [arn]),
    ...listing('StringEquals', exact),
    ...listing('StringLike', like),
    ...allow([getObject], readable),
    ...allow(writes ? [getObject, ...writing] : [], [`${arn}/*`]),
  ]
  return statements.length === 0 ? undefined : JSON.stringify({ Version: versions[0], Statement: statements })
}

/** Empty if the statement would allow nothing. */
function allow(actions: readonly string[], resources: readonly string[], condition?: Fields): Fields[] {
  if (actions.length === 0 || resources.length === 0) return []
  return [
    {
      Effect: 'Allow',
      Principal: { AWS: ['*'] },
      Action: actions,
      Resource: resources,
      Condition: condition,
    },
  ]
}

function arnOf(bucket: string): string {
  return `arn:aws:s3:::${bucket}`
}

function shown(text: string): string {
  return JSON.stringify(text.length > shownCharsMax ? `${text.slice(0, shownCharsMax)}…` : text)
}

function malformed(message: string): ApiError {
  return new ApiError('MalformedPolicy', message)
}

const wildcardAdvice =
  'Put the public objects below one folder, such as public/*. Or run `bucket object-acls`, and upload the public objects with the ACL public-read'

function unsupported(
  what: string,
  advice = 'For other access, use the command `key create` or `bucket allow`',
): ApiError {
  return new ApiError(
    'NotImplemented',
    `Backpack does not implement ${what}. A policy can allow the Principal "*" ${getObject} on a key or a prefix, ` +
      `${listBucket} and ${getLocation}. ${advice}`,
  )
}
