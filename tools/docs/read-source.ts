// Reads what exists only in the source text: doc comments, types and the arguments of calls.
import { type ESTree, parseSync, Visitor } from 'rolldown/utils'
import { readText } from './markdown.js'

export interface Member {
  readonly name: string
  /** The source text of its type or value. */
  readonly source: string
  /** Empty if it has no doc comment. */
  readonly comment: string
}

/** The public members of an interface, or of the first object literal in the value of a variable. `path` starts at packages/. */
export function readMembers(path: string, declaration: string): Member[] {
  const { text, program, comments } = parse(path)
  const members: Member[] = []
  const add = (key: ESTree.Span, value: ESTree.Span, start: number) => {
    const comment = comments.find(({ end }) => end <= start && text.slice(end, start).trim() === '')
    members.push({
      name: text.slice(key.start, key.end).replaceAll("'", ''),
      source: text.slice(value.start, value.end),
      comment: comment?.value.startsWith('*') ? comment.value.replace(/^ *\*/gm, '').trim() : '',
    })
  }
  let isInside = false
  new Visitor({
    TSInterfaceDeclaration({ id, body }) {
      if (id.name !== declaration) return
      for (const each of body.body)
        if (each.type === 'TSPropertySignature' && each.typeAnnotation)
          add(each.key, each.typeAnnotation.typeAnnotation, each.start)
    },
    VariableDeclarator({ id }) {
      isInside = id.type === 'Identifier' && id.name === declaration
    },
    ObjectExpression({ properties }) {
      if (!isInside) return
      isInside = false
      for (const each of properties) if (each.type === 'Property') add(each.key, each.value, each.start)
    },
  }).visit(program)
  if (members.length === 0) throw new Error(`${path} does not declare ${declaration}`)
  return members.filter(({ comment }) => !comment.startsWith('@internal'))
}

/** The method calls of a file, each with those of its arguments that are string literals. */
export function readCalls(path: string): { method: string; strings: string[] }[] {
  const calls: { method: string; strings: string[] }[] = []
  new Visitor({
    CallExpression({ callee, arguments: given }) {
      if (callee.type !== 'MemberExpression' || callee.property.type !== 'Identifier') return
      const strings = given.flatMap((each) =>
        each.type === 'Literal' && typeof each.value === 'string' ? each.value : [],
      )
      calls.push({ method: callee.property.name, strings })
    },
  }).visit(parse(path).program)
  return calls
}

function parse(path: string) {
  const text = readText(`packages/${path}`)
  const { program, comments } = parseSync(path, text)
  return { text, program, comments }
}
