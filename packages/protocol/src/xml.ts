// Reads the XML documents of S3. They are flat lists, so everything beyond that is refused: a DOCTYPE, entities, deep nesting.
import { setImmediate } from 'node:timers/promises'
import sax, { type SAXParser } from 'sax'

export interface XmlElement {
  /** Without the prefix of a namespace. */
  readonly name: string
  readonly children: XmlElement[]
  text: string
}

/** The deepest element is the key of a tag in the filter of a lifecycle rule. */
const depthMax = 6
/** Enough for 10,000 parts with all their checksums. Attributes count, too. */
const nodesMax = 100_000
/** The parser yields to other requests after this many bytes. */
const sliceBytes = 32 * 1024

/** XML 1.0 forbids references to these characters, but keys may contain them, and S3 writes and reads them like this. */
const entities: Record<string, string> = Object.assign(Object.create(null) as object, {
  amp: '&',
  apos: "'",
  gt: '>',
  lt: '<',
  quot: '"',
})
for (const code of [...Array(32).keys(), 0xff_fe, 0xff_ff]) {
  for (const digits of [1, 2, 3, 4]) {
    entities[`#${String(code).padStart(digits, '0')}`] = String.fromCharCode(code)
    entities[`#x${code.toString(16).padStart(digits, '0')}`] = String.fromCharCode(code)
  }
}

/** Makes the error that is thrown for a malformed document. */
type Malformed = (why: string) => Error

class LimitError extends Error {}

export async function parseXmlDocument(
  bytes: Buffer,
  root: string,
  malformed: Malformed,
): Promise<XmlElement> {
  const document: XmlElement = { name: '', children: [], text: '' }
  const parser = parserInto(document)
  const decoder = new TextDecoder('utf-8', { fatal: true })
  try {
    for (let at = 0; at < bytes.length; at += sliceBytes) {
      if (at > 0) await setImmediate()
      parser.write(decoder.decode(bytes.subarray(at, at + sliceBytes), { stream: true }))
    }
    parser.write(decoder.decode()).close()
  } catch (error) {
    throw malformed(error instanceof LimitError ? error.message : 'it cannot be read as XML in UTF-8')
  }
  const [first, second] = document.children
  if (first?.name !== root || second !== undefined)
    throw malformed(`it must have the single root element ${root}`)
  return first
}

function parserInto(document: XmlElement): SAXParser {
  const options = { position: true, strictEntities: true }
  const parser = sax.parser(true, options)
  const parents: XmlElement[] = []
  let current = document
  let nodes = 0
  const count = () => {
    if (++nodes > nodesMax) throw new LimitError('it has too many elements')
  }
  const addText = (text: string) => {
    current.text += text
  }
  const refuseDeclaration = () => {
    throw new LimitError('it must not contain declarations')
  }
  return Object.assign(parser, {
    ENTITIES: entities,
    onopentag({ name }: { name: string }) {
      count()
      if (parents.push(current) > depthMax) throw new LimitError('it is nested too deeply')
      const child = { name: name.slice(name.indexOf(':') + 1), children: [], text: '' }
      current.children.push(child)
      current = child
    },
    onclosetag() {
      current = parents.pop() ?? document
    },
    onerror(error: Error) {
      throw error
    },
    onattribute: count,
    ontext: addText,
    oncdata: addText,
    ondoctype: refuseDeclaration,
    onsgmldeclaration: refuseDeclaration,
  })
}

export function childrenOf(parent: XmlElement, name: string): XmlElement[] {
  return parent.children.filter((child) => child.name === name)
}

/** The text of the only child of this name, with its spaces. Undefined if there is none. */
export function childText(parent: XmlElement, name: string, malformed: Malformed): string | undefined {
  const [child, second] = childrenOf(parent, name)
  if (child === undefined) return undefined
  if (second !== undefined || child.children.length > 0)
    throw malformed(`${name} must occur once and contain only text`)
  return child.text
}
