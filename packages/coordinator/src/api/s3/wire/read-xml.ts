// Reads the documents that clients send. All functions throw MalformedXML.
import { childText, parseXmlDocument, type XmlElement } from '@backpack/protocol'
import { ApiError } from '../../common/api-error.js'

export { childrenOf, type XmlElement } from '@backpack/protocol'

export function malformedXml(why: string): ApiError {
  return new ApiError('MalformedXML', `The XML is not well-formed, or not what this operation takes: ${why}`)
}

export function parseXml(bytes: Buffer, root: string): Promise<XmlElement> {
  return parseXmlDocument(bytes, root, malformedXml)
}

export function textOf(parent: XmlElement, name: string): string | undefined {
  return childText(parent, name, malformedXml)
}
