// The record of the options of `backpack start`, from which another machine can start the same server. It has no secrets. See
// docs/design/formats/start-options.md.
import { type ClusterTree, type DroppedOption, startOptionsPathOf } from '@backpack/cluster-model'
import { showName } from '@backpack/command-line'
import { showHost } from '@backpack/protocol'
import { parseJson, shellWord } from '@backpack/system'
import * as z from 'zod'
import { startOptionTable } from './option-table.js'

export interface StartOptions {
  readonly format: 1
  /** The options that differ from their defaults, with absolute paths. A flag has no value. */
  readonly options: readonly { readonly name: string; readonly value?: string | undefined }[]
  /** BACKPACK_BUCKET. */
  readonly bucket?: string | undefined
  /** The environment variables for the secrets that were not in a file. */
  readonly secrets: readonly string[]
  /** The settings in the file of --images-config. */
  readonly images?: Readonly<Record<string, unknown>> | undefined
  /** Only after a restore: where the original backed up to. */
  readonly formerTarget?: string | undefined
  /** The server is a drill, so a takeover of its disks makes one too. */
  readonly isDrill?: true | undefined
  /** Kept until a start has them again, or the owner dismisses the alarm. */
  readonly dropped?: readonly DroppedOption[] | undefined
}

const optionsSchema = z.array(
  z.object({ name: z.string().regex(/^[a-z][a-z\d-]*$/), value: z.string().optional() }),
)

const schema: z.ZodType<StartOptions> = z.object({
  format: z.literal(1),
  options: optionsSchema,
  bucket: z.string().optional(),
  secrets: z.array(z.string().regex(/^[A-Z_]+$/)),
  images: z.record(z.string(), z.unknown()).optional(),
  formerTarget: z.string().optional(),
  isDrill: z.literal(true).optional(),
  dropped: optionsSchema.optional(),
})

const marksSchema = z.record(z.string(), z.looseObject({ file: z.string() })).catch({})

/** Undefined if the text is damaged, or has a later format. */
export function parseStartOptions(text: string | undefined): StartOptions | undefined {
  return schema.safeParse(parseJson(text ?? '')).data
}

/** The record as text. Undefined if the server has never been started by a release that records its options. */
export async function readStartOptions(
  tree: ClusterTree,
  machine: { readonly id: string } | undefined = tree.machine,
): Promise<string | undefined> {
  return (await tree.get(startOptionsPathOf({ machine })))?.data.toString()
}

export function optionIn(
  record: StartOptions | undefined,
  name: string,
): StartOptions['options'][number] | undefined {
  return record?.options.find((option) => option.name === name)
}

/** The values of an option that may be repeated. */
export function valuesIn(record: StartOptions | undefined, name: string): string[] {
  return (record?.options ?? []).flatMap((option) => (option.name === name ? (option.value ?? []) : []))
}

/** The settings of the watermarks, by name. */
export function marksIn(record: StartOptions | undefined): Record<string, { readonly file: string }> {
  return marksSchema.parse(record?.images?.['marks'])
}

/** The same record, with another path for the file of each watermark. */
export function withMarkFiles(record: StartOptions, replace: (file: string) => string): StartOptions {
  const marks = Object.entries(marksIn(record)).map(
    ([name, mark]) => [name, { ...mark, file: replace(mark.file) }] as const,
  )
  return marks.length === 0
    ? record
    : { ...record, images: { ...record.images, marks: Object.fromEntries(marks) } }
}

/** Ready to be pasted into a shell. */
export function startCommandOf(directory: string, record: StartOptions | undefined): string {
  const { options = [], bucket } = record ?? {}
  const words = options.flatMap(({ name, value }) => [`--${name}`, ...(value === undefined ? [] : [value])])
  const environment = bucket === undefined ? [] : [`BACKPACK_BUCKET=${shellWord(bucket)}`]
  return showName([...environment, ...['backpack', 'start', directory, ...words].map(shellWord)].join(' '))
}

export function hasPresets(record: StartOptions): boolean {
  const presets = record.images?.['presets']
  return optionIn(record, 'presets') !== undefined || (Array.isArray(presets) && presets.length > 0)
}

/** The address of the S3 port. Undefined if the server picks a free port. */
export function urlOf(record: StartOptions): string | undefined {
  const valueOf = (name: 'host' | 'port') => optionIn(record, name)?.value ?? startOptionTable[name].default
  if (valueOf('port') === '0') return undefined
  const host = ['0.0.0.0', '::', 'localhost'].includes(valueOf('host')) ? '127.0.0.1' : valueOf('host')
  const scheme = optionIn(record, 'tls-cert') === undefined ? 'http' : 'https'
  return new URL(`${scheme}://${showHost(host)}:${valueOf('port')}`).origin
}
