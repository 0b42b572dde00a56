// The reference of the configuration files and the library options. A doc comment may end with "Default: …".
import * as z from 'zod'
import { fileSchema } from '../../packages/coordinator/src/api/gateway/config/config-schema.js'
import { imageLimits } from '../../packages/coordinator/src/core/image-options.js'
import { code, DistinctTables, prose, table } from './markdown.js'
import { type Member, readMembers } from './read-source.js'

const headers = ['Name', 'Type', 'Description', 'Default']
const imageOptions = 'coordinator/src/core/image-options.ts'
const libraryOptions = [
  ['startBackpack()', 'server/src/backpack-options.ts', 'BackpackOptions'],
  ['Store.open()', 'store/src/engine/options.ts', 'StoreOptions'],
  ['RedisKeyMapSettings', 'store/src/engine/options.ts', 'RedisKeyMapSettings'],
  ['Coordinator.open()', 'coordinator/src/core/options.ts', 'CoordinatorOptions'],
  ['Replicator.open()', 'replicator/src/options.ts', 'ReplicatorOptions'],
  ['RedisAccessOptions', 'cluster-model/src/schema/option-schemas.ts', 'RedisAccessOptions'],
  ['GatewayClient', 'coordinator/src/client/gateway-client.ts', 'GatewayClientOptions'],
] as const

export function renderConfiguration(): string[] {
  const tables = new DistinctTables()
  return [
    '## Gateway configuration file',
    table(headers, gatewayRows()),
    '## Image configuration file',
    table(headers, [...optionRows(imageOptions, 'ImageOptions'), ...imageLimitRows()]),
    '## Library options',
    ...libraryOptions.flatMap(([title, path, name]) => [
      `### ${title}`,
      ...tables.render(title, headers, optionRows(path, name)),
    ]),
  ]
}

function gatewayRows(): string[][] {
  const shape: Record<string, z.ZodType> = fileSchema.shape.proxy.shape
  return readMembers('coordinator/src/api/gateway/config/config-schema.ts', 'proxyFields').map((member) => {
    const schema = shape[member.name] ?? z.never()
    const { data } = schema.safeParse(undefined)
    return rowOf(member, typeOf(schema), typeof data === 'number' ? code(data) : '')
  })
}

/** The type as you write it in YAML. */
function typeOf(schema: z.core.$ZodType): string {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault) return typeOf(schema.unwrap())
  // The only values that the gateway converts before it checks them are durations.
  if (schema instanceof z.ZodPipe) return schema.in instanceof z.ZodTransform ? 'duration' : typeOf(schema.in)
  if (schema instanceof z.ZodUnion) return schema.options.map(typeOf).join(' or ')
  if (schema instanceof z.ZodLiteral) return code(String(schema.value))
  if (schema instanceof z.ZodArray) return 'list'
  return schema instanceof z.ZodRecord ? 'map' : schema._zod.def.type
}

function imageLimitRows(): string[][] {
  return readMembers(imageOptions, 'imageLimits').map((member) => {
    const { name } = member
    const value = imageLimits[name as keyof typeof imageLimits]
    const limit = { ...member, name: `limits.${name}` }
    if (name.endsWith('Ms')) return rowOf(limit, 'duration', code(`${value / 1000}s`))
    if (name.includes('Bytes')) return rowOf(limit, 'size', code(`${value / 1024 ** 2}MiB`))
    return rowOf(limit, 'number', code(value))
  })
}

function optionRows(path: string, name: string): string[][] {
  return readMembers(path, name).map((member) => {
    const type = member.source.replace(/\s+/g, ' ').replace(/ \| undefined(?!\))|readonly /g, '')
    return rowOf(member, code(type.replace(/^Readonly<(.*)>$|^\((.*)\)$/, '$1$2')))
  })
}

function rowOf({ name, comment }: Member, type: string, defaultValue = ''): string[] {
  if (comment === '') throw new Error(`The option ${name} needs a doc comment`)
  const [text = '', described] = prose(comment).split(' Default: ')
  return [code(name), type, text, described?.replace(/\.$/, '') ?? defaultValue]
}
