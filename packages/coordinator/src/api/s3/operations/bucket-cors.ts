// GetBucketCors, PutBucketCors and DeleteBucketCors.
import { type CorsRule, setBucketCors } from '@backpack/cluster-model'
import { codeOf, messageOf } from '@backpack/protocol'
import type { ApiResponse } from '../../common/messages.js'
import { childrenOf, malformedXml, textOf, type XmlElement } from '../wire/read-xml.js'
import { ApiError } from '../../common/api-error.js'
import { element, fields, xmlResponse } from '../wire/write-xml.js'
import { allowedBucket, type Call, documentOf } from './call.js'
import { untilSeen } from './until-seen.js'

const documentBytesMax = 64 * 1024

export function getBucketCors(call: Call): ApiResponse {
  const { cors } = allowedBucket(call)
  if (cors.length === 0)
    throw new ApiError('NoSuchCORSConfiguration', 'The CORS configuration does not exist')
  return xmlResponse('CORSConfiguration', writeRules(cors))
}

export async function putBucketCors(call: Call): Promise<ApiResponse> {
  const document = await documentOf(call, 'CORSConfiguration', { bytesMax: documentBytesMax })
  const cors = childrenOf(document, 'CORSRule').map(readRule)
  if (cors.length === 0) throw malformedXml('it needs a CORSRule')
  await setRules(call, cors)
  return { status: 200, headers: {} }
}

export async function deleteBucketCors(call: Call): Promise<ApiResponse> {
  await setRules(call, [])
  return { status: 204, headers: {} }
}

async function setRules(call: Call, cors: CorsRule[]): Promise<void> {
  try {
    await setBucketCors(call.context.tree, { name: call.target.bucket, cors, leavesReserve: true })
  } catch (error) {
    // The cluster model validates the rules.
    throw codeOf(error) === 'EDIT_REFUSED' ? new ApiError('InvalidRequest', messageOf(error)) : error
  }
  await untilSeen(call, (bucket) => bucket === undefined || writeRules(bucket.cors) === writeRules(cors))
}

function readRule(rule: XmlElement): CorsRule {
  const all = (name: string) => childrenOf(rule, name).map(({ text }) => text.trim())
  const [origins, methods] = [all('AllowedOrigin'), all('AllowedMethod')]
  if (origins.length === 0 || methods.length === 0)
    throw malformedXml('each CORSRule needs an AllowedOrigin and an AllowedMethod')
  if ([...origins, ...all('AllowedHeader')].some((pattern) => pattern.split('*').length > 2))
    throw new ApiError('InvalidRequest', 'An AllowedOrigin or AllowedHeader may have one * at most')
  const id = textOf(rule, 'ID')
  const maxAge = textOf(rule, 'MaxAgeSeconds')?.trim()
  if (maxAge !== undefined && !/^\d{1,9}$/.test(maxAge))
    throw malformedXml('MaxAgeSeconds must be a whole number')
  return {
    ...(id === undefined ? {} : { id }),
    origins,
    methods,
    headers: all('AllowedHeader'),
    exposeHeaders: all('ExposeHeader'),
    ...(maxAge === undefined ? {} : { maxAgeSeconds: Number(maxAge) }),
  }
}

function writeRules(rules: readonly CorsRule[]): string {
  const all = (name: string, values: readonly string[]) =>
    values.map((value) => fields({ [name]: value })).join('')
  const write = (rule: CorsRule) =>
    element(
      'CORSRule',
      fields({ ID: rule.id }),
      all('AllowedOrigin', rule.origins),
      all('AllowedMethod', rule.methods),
      all('AllowedHeader', rule.headers),
      all('ExposeHeader', rule.exposeHeaders),
      fields({ MaxAgeSeconds: rule.maxAgeSeconds }),
    )
  return rules.map(write).join('')
}
