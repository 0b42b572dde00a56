// Reads and writes tags in the forms that S3 has for them: a header, and XML. Pure.
import { faultOfTags, objectTagsMax, sortedTags, type Tags, type XmlElement } from '@backpack/protocol'
import { ApiError } from '../common/api-error.js'
import { element, fields, malformedXml, onlyChildren, textOf } from './xml.js'

export const taggingHeader = 'x-amz-tagging'

/** The value of `x-amz-tagging` has the form of a query. Undefined if there are no tags. Throws InvalidArgument and InvalidTag. */
export function tagsInHeader(header: string | undefined): Tags | undefined {
  if (header === undefined) return undefined
  const pairs = header
    .split('&')
    .filter((pair) => pair !== '')
    .map((pair): [string, string] => {
      const [key = '', ...value] = pair.split('=')
      return [decode(key), decode(value.join('='))]
    })
  if (new Set(pairs.map(([key]) => key)).size < pairs.length) throw invalidHeader()
  return checkedTags(pairs)
}

/** Takes the element `Tagging`. Undefined if there are no tags. Throws MalformedXML and InvalidTag. */
export function tagsInDocument(tagging: XmlElement, countMax = objectTagsMax): Tags | undefined {
  const [set, second] = onlyChildren(tagging, ['TagSet'])
  if (set === undefined || second !== undefined) throw malformedXml('it needs one TagSet')
  return checkedTags(
    onlyChildren(set, ['Tag']).map((tag) => readTag(tag)),
    countMax,
  )
}

/** Takes the element `Tag`. Without `defaultValue` it needs a Value. Throws MalformedXML. */
export function readTag(tag: XmlElement, defaultValue?: string): [key: string, value: string] {
  onlyChildren(tag, ['Key', 'Value'])
  const key = textOf(tag, 'Key')
  const value = textOf(tag, 'Value') ?? defaultValue
  if (key === undefined || value === undefined) throw malformedXml('each Tag needs a Key and a Value')
  return [key, value]
}

/** One element `Tag` for each. */
export function writeTags(tags: Tags | undefined): string {
  return sortedTags(tags)
    .map(([Key, Value]) => element('Tag', fields({ Key, Value })))
    .join('')
}

/** Undefined if there are none. Throws InvalidTag. */
export function checkedTags(pairs: readonly [string, string][], countMax = objectTagsMax): Tags | undefined {
  const fault = faultOfTags(pairs, countMax)
  if (fault !== undefined) throw new ApiError('InvalidTag', fault)
  return pairs.length === 0 ? undefined : Object.fromEntries(pairs)
}

/** A header has one character for each byte. */
function decode(text: string): string {
  try {
    return decodeURIComponent(Buffer.from(text, 'latin1').toString().replaceAll('+', ' '))
  } catch {
    throw invalidHeader()
  }
}

function invalidHeader(): ApiError {
  const message = `${taggingHeader} must have the form key=value&key=value, percent-encoded in UTF-8, with each key once`
  return new ApiError('InvalidArgument', message, { ArgumentName: taggingHeader })
}
