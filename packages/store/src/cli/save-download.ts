// Writes a download to standard output or to a file, for `backpack get`.
import { CliError } from '@backpack/command-line'
import { createWriteStream } from 'node:fs'
import { rename, rm, stat } from 'node:fs/promises'
import type { Writable } from 'node:stream'
import * as z from 'zod'

export const standardOutput = '-'
const readableType = /^(text\/|application\/(json|xml|javascript|.*\+(json|xml)))/i

export const downloadShape = {
  output: z.string().min(1, 'must not be empty'),
  range: z
    .string()
    .regex(/^(\d+-\d*|-\d+)$/, 'must be first-last, first- or -count, such as 0-99')
    .optional(),
  quiet: z.boolean(),
}

/** A file appears only when `download` has succeeded. Throws CliError, and the errors of `download`. */
export async function saveDownload<Result>(
  output: string,
  download: (openSink: (contentType: string) => Writable) => Promise<Result>,
): Promise<Result> {
  if (output === standardOutput) return download(openStandardOutput)
  const present = await stat(output).catch(() => undefined)
  if (present?.isDirectory() === true) throw new CliError(`${output}: is a directory; name a file in it`)
  const partial = `${output}.partial-${process.pid}`
  try {
    const result = await download(() => createWriteStream(partial, { flags: 'wx' }))
    await rename(partial, output)
    return result
  } catch (error) {
    await rm(partial, { force: true })
    throw error
  }
}

function openStandardOutput(contentType: string): Writable {
  if (!process.stdout.isTTY || readableType.test(contentType)) return process.stdout
  throw new CliError(`This is ${contentType}, which would garble the terminal.`, {
    advice: 'Write it to a file with --output <file>, or pipe it into a program.',
  })
}
