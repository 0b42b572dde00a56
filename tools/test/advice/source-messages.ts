// Reads every string of the packages' source, and finds out which functions can reach it.
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { parseAst } from 'rolldown/parseAst'
import { workspaceRoot } from '../../setup/commands.mjs'

/** A top-level function, class, constant or import. Its id is `file#name`. */
export interface Declaration {
  readonly texts: string[]
  /** The ids of the declarations that it may refer to. */
  readonly uses: string[]
}

interface Node {
  readonly type: string
  readonly [field: string]: unknown
}

/** Stands for a value that is only known at run time. */
const placeholder = 'VALUE'
/** These functions put `backpack` before their first argument. */
const commandBuilders = ['command', 'onServer']

const { paths } = (
  JSON.parse(readFileSync(join(workspaceRoot, 'tsconfig.base.json'), 'utf8')) as {
    compilerOptions: { paths: Record<string, [string]> }
  }
).compilerOptions

export function readDeclarations(): Map<string, Declaration> {
  const packages = join(workspaceRoot, 'packages')
  const files = readdirSync(packages)
    .flatMap((name) =>
      readdirSync(join(packages, name, 'src'), { recursive: true, encoding: 'utf8' }).map((file) =>
        join(name, 'src', file),
      ),
    )
    .filter((file) => /(?<!\.d)\.tsx?$/.test(file))
  const all = new Map(
    files.flatMap((file) => declarationsIn(file, readFileSync(join(packages, file), 'utf8'))),
  )
  // Most names are those of local variables.
  return new Map(
    [...all].map(([id, { texts, uses }]) => [id, { texts, uses: uses.filter((used) => all.has(used)) }]),
  )
}

/** The ids of `roots`, and of everything that they use. */
export function reachableFrom(
  roots: readonly string[],
  declarations: ReadonlyMap<string, Declaration>,
): Set<string> {
  const ids = new Set(roots)
  for (const id of ids) {
    for (const used of declarations.get(id)?.uses ?? []) ids.add(used)
  }
  return ids
}

function declarationsIn(file: string, source: string): [string, Declaration][] {
  const statements = parseAst(source, { lang: file.endsWith('x') ? 'tsx' : 'ts' }).body as unknown as Node[]
  const declared = statements.flatMap((statement, at): [string, Declaration][] => {
    if (statement['source']) {
      return ((statement['specifiers'] as Node[] | undefined) ?? []).map(({ imported, local, exported }) => [
        `${file}#${nameOf(exported ?? local)}`,
        { texts: [], uses: [`${fileOf(statement, file)}#${nameOf(imported ?? local)}`] },
      ])
    }
    const node = (statement['declaration'] ?? statement) as Node
    const [named = node] = (node['declarations'] ?? []) as Node[]
    return node.type.startsWith('TS') ? [] : [[`${file}#${nameOf(named['id']) || at}`, describe(node, file)]]
  })
  // The reference of the error codes is generated from these comments.
  const remedies = [...source.matchAll(/Remedy: ([^]*?)\*\//g)].map(([, text = '']) =>
    text.replaceAll(/\n +\*/g, ''),
  )
  return [...declared, [`${file}#(comments)`, { texts: remedies, uses: [] }]]
}

function describe(root: Node, file: string): Declaration {
  const texts: string[] = []
  const names = new Set<string>()
  const members = new Set<string>()
  const imported: string[] = []
  const joined = new Set<Node>()
  const visit = (node: Node, field: string): void => {
    if (node.type === 'Identifier')
      (field === 'key' || field === 'property' ? members : names).add(nameOf(node))
    if (node.type === 'ImportExpression') imported.push(fileOf(node, file))
    if (!joined.has(node)) texts.push(...textsOf(node, joined).filter((text) => /backpack|--|`/.test(text)))
    for (const [key, value] of Object.entries(node)) {
      if (typeof value !== 'object' || /^type|Type$/.test(key)) continue
      for (const child of (Array.isArray(value) ? value : [value]) as (Node | null)[])
        if (child?.type) visit(child, key)
    }
  }
  visit(root, '')
  const idsIn = (path: string, used: Set<string>) => [...used].map((name) => `${path}#${name}`)
  return { texts, uses: [...idsIn(file, names), ...imported.flatMap((path) => idsIn(path, members))] }
}

/** The strings that an expression can produce. The nodes that have become part of them are added to `joined`. */
function textsOf(node: Node, joined: Set<Node>): string[] {
  const part = (inner: unknown) => {
    const { callee, property } = inner as Node
    if (/^program(?:For|OfModel)?$/.test(nameOf(callee ?? property ?? inner)))
      return ['backpack', 'backpack-cluster']
    joined.add(inner as Node)
    const texts = textsOf(inner as Node, joined)
    return texts.length === 0 ? [placeholder] : texts
  }
  switch (node.type) {
    case 'Literal':
    case 'JSXText':
      return typeof node['value'] === 'string' ? [node['value']] : []
    case 'TemplateLiteral': {
      const expressions = node['expressions'] as Node[]
      const quasis = node['quasis'] as { value: { cooked: string } }[]
      return concatenate(
        quasis.flatMap(({ value }, at) => [
          [value.cooked],
          at < expressions.length ? part(expressions[at]) : [''],
        ]),
      )
    }
    case 'BinaryExpression':
      return node['operator'] === '+' ? concatenate([part(node['left']), part(node['right'])]) : []
    case 'ConditionalExpression':
      return [...part(node['consequent']), ...part(node['alternate'])]
    case 'CallExpression': {
      const callee = node['callee'] as Node
      const [words] = node['arguments'] as Node[]
      const isBuilder = words !== undefined && commandBuilders.includes(nameOf(callee['property'] ?? callee))
      return isBuilder ? concatenate([['`backpack '], part(words), ['`']]) : []
    }
    default:
      return []
  }
}

/** Uses every choice of each part at least once. All combinations would be too many, and most of them cannot occur. */
function concatenate(parts: readonly (readonly string[])[]): string[] {
  const length = Math.max(...parts.map((choices) => choices.length))
  return Array.from({ length }, (_, at) => parts.map((choices) => choices[at % choices.length]).join(''))
}

function nameOf(node: unknown): string {
  return (node as { name?: string } | undefined)?.name ?? ''
}

/** The file that an import or a re-export in `importer` refers to. */
function fileOf({ source }: Node, importer: string): string {
  const { value = '' } = source as { value?: string }
  const [mapped] = paths[value] ?? []
  return mapped === undefined
    ? join(dirname(importer), value.replace(/\.js$/, '.ts'))
    : relative('packages', mapped)
}
