// Writes the documents of S3, and reads those that clients send. The functions that read throw MalformedXML.
import type { ApiResponse } from '../common/messages.js'
import { childText, parseXmlDocument, type XmlElement } from '@backpack/protocol'
import { ApiError } from '../common/api-error.js'

export const xmlDeclaration = '<?xml version="1.0" encoding="UTF-8"?>\n'
export const xmlType = 'application/xml'

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' }
/** A parser would change line ends. XML 1.0 has no way to write the other control characters; S3 writes them like this, too. */
const special = /[&<>"\u0000-\u001f\u0085\u2028\ufffe\uffff]/g
const anySpecial = new RegExp(special.source)

export function xmlText(text: string): string {
  if (!anySpecial.test(text)) return text
  return text.replace(special, (mark) => entities[mark] ?? `&#x${mark.charCodeAt(0).toString(16)};`)
}

/** An element of text for each field that is not undefined. */
export function fields(values: Readonly<Record<string, string | number | boolean | undefined>>): string {
  let xml = ''
  for (const name in values) {
    const value = values[name]
    if (value !== undefined) xml += `<${name}>${xmlText(String(value))}</${name}>`
  }
  return xml
}

/** The children are XML already. */
export function element(name: string, ...children: readonly string[]): string {
  return `<${name}>${children.join('')}</${name}>`
}

export function xmlResponse(root: string, ...children: readonly string[]): ApiResponse {
  return documentResponse(Buffer.from(`${documentStart(root)}${children.join('')}</${root}>`))
}

export function documentStart(root: string): string {
  return `${xmlDeclaration}<${root} xmlns="http://s3.amazonaws.com/doc/2006-03-01/">`
}

export function documentResponse(body: Buffer): ApiResponse {
  return { status: 200, headers: { 'Content-Type': xmlType }, body }
}

/** Control characters are left out: a client must be able to read the code, whatever key the error names. */
export function errorDocument(values: Readonly<Record<string, string>>): string {
  return xmlDeclaration + element('Error', fields(values).replace(/&#x\w+;/g, ''))
}

/** In whole seconds, like Last-Modified: clients compare the two. */
export function xmlTime(timeMs: number): string {
  return new Date(Math.floor(timeMs / 1000) * 1000).toISOString()
}

export function malformedXml(why: string): ApiError {
  return new ApiError('MalformedXML', `The XML is not well-formed, or not valid for this operation: ${why}`)
}

export function parseXml(bytes: Buffer, root: string): Promise<XmlElement> {
  return parseXmlDocument(bytes, root, malformedXml)
}

export function textOf(parent: XmlElement, name: string): string | undefined {
  return childText(parent, name, malformedXml)
}

/** The children of an element that may contain nothing else: neither other elements nor text. */
export function onlyChildren(parent: XmlElement, names: readonly string[]): readonly XmlElement[] {
  const other = parent.children.find(({ name }) => !names.includes(name))
  if (other === undefined && parent.text.trim() === '') return parent.children
  const found = other === undefined ? 'text' : other.name.slice(0, 100)
  throw malformedXml(`${parent.name} may contain ${names.join(', ')}, but not ${found}`)
}
