// Prepares the start of a server that `takeover` or `restore` has made from another one.
import { existsSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { dirname, relative, resolve } from 'node:path'
import { printLine, showName } from '@backpack/command-line'
import { replacePrivateFile } from '@backpack/system'
import { dataFiles } from '../directory/data-directory.js'
import { fileOptions } from './record-options.js'
import {
  marksIn,
  optionIn,
  parseStartOptions,
  type StartOptions,
  startCommandOf,
  valuesIn,
  withMarkFiles,
} from './start-options.js'

/** How to start a server. `takeover --json` and `restore --json` have these fields. */
export interface StartAdvice {
  readonly startCommand: string
  /** What the command needs that no record has. Sentences. */
  readonly startNotes: readonly string[]
}

/** The record for the new server, whose image configuration is in its data directory. A restored server needs a new backup target. */
export function inheritOptions(
  text: string | undefined,
  { directory, isRestored }: { readonly directory: string; readonly isRestored: boolean },
): StartOptions | undefined {
  const record = parseStartOptions(text)
  if (record === undefined) return undefined
  const options = record.options.map((option) =>
    option.name === 'images-config' ? { ...option, value: resolve(directory, dataFiles.images) } : option,
  )
  if (!isRestored) return { ...record, options }
  return {
    ...record,
    options: options.filter(({ name }) => !/^(?:backup-|s3-endpoint|s3-region)/.test(name)),
    secrets: record.secrets.filter((name) => name.endsWith('_URL')),
    dropped: record.dropped?.map((option) => (option.name === 'backup-to' ? { name: option.name } : option)),
    formerTarget: valuesIn(record, 'backup-to').join(' and ') || record.formerTarget,
  }
}

export async function writeImageSettings(directory: string, record: StartOptions | undefined): Promise<void> {
  if (record?.images === undefined) return
  // With relative paths, the directory can be moved, or mounted in a container.
  const { images } = withMarkFiles(record, (file) =>
    dirname(file) === resolve(directory, dataFiles.marks) ? relative(directory, file) : file,
  )
  await replacePrivateFile(resolve(directory, dataFiles.images), `${JSON.stringify(images, undefined, 2)}\n`)
}

export function adviseStart(directory: string, record: StartOptions | undefined): StartAdvice {
  return { startCommand: startCommandOf(directory, record), startNotes: notesOf(record).map(showName) }
}

export function printStartAdvice({ startCommand, startNotes }: StartAdvice): void {
  for (const note of startNotes) printLine(note)
  printLine(`Start it with:\n  ${startCommand}`)
}

function notesOf(record: StartOptions | undefined): string[] {
  if (record === undefined)
    return [
      'The options of the old server are not recorded. Add those that it had, such as --host, --port, TLS, --public-read, --images-config and --backup-to.',
    ]
  const valueOf = (name: string) => optionIn(record, name)?.value
  const files = [
    ...fileOptions.map((name) => [`--${name}`, valueOf(name)] as const),
    ['tokenFile in the image configuration', record.images?.['tokenFile']] as const,
    ...Object.entries(marksIn(record)).map(([name, { file }]) => [`the watermark ${name}`, file] as const),
  ]
  const notes = files.flatMap(([use, file]) =>
    typeof file === 'string' && !existsSync(file)
      ? `Copy ${file} to this machine first. It is for ${use}.`
      : [],
  )
  if (record.secrets.length > 0) notes.push(`Set ${record.secrets.join(', ')} first, as on the old server.`)
  const host = valueOf('host')
  if (host !== undefined && !isOwnAddress(host))
    notes.push(`Check --host ${host}: it must be an address of this machine.`)
  for (const target of valuesIn(record, 'backup-to'))
    if (!target.startsWith('s3:') && !existsSync(target))
      notes.push(
        `The backup target ${target} does not exist on this machine. Mount it, or change --backup-to.`,
      )
  const log = valueOf('request-log')
  if (log !== undefined && !existsSync(dirname(log)))
    notes.push(`Create ${dirname(log)} first. It is for --request-log.`)
  if (record.formerTarget !== undefined)
    notes.push(
      `The original backed up to ${record.formerTarget}. This server needs a new target: add --backup-to.`,
    )
  return notes
}

function isOwnAddress(host: string): boolean {
  const addresses = Object.values(networkInterfaces()).flatMap((each = []) =>
    each.map(({ address }) => address),
  )
  return ['0.0.0.0', '::', 'localhost', ...addresses].includes(host) || host.startsWith('127.')
}
