// The watermarks of the image configuration: their settings, their files, and the lookup of a name.
import { type Mark, markPositions, type Variant, type WorkerPool } from '@backpack/images'
import { ClusterError, codeOf, detailOf, messageOf } from '@backpack/protocol'
import { createHash } from 'node:crypto'
import { readFile, stat } from 'node:fs/promises'
import * as z from 'zod'
import type { ImageLimits, MarkOptions } from '../../core/index.js'
import type { ConfigProblem } from '../common/schema-problems.js'
import { parseVariantText } from './parse-variant.js'

export type Marks = ReadonlyMap<string, Mark>

/** The file is sent to an image process with every job. */
const fileBytesMax = 4 * 1024 ** 2
const fractionMessage = 'must be a number from 0.01 to 1'
const fraction = z.number(fractionMessage).min(0.01, fractionMessage).max(1, fractionMessage).optional()

export const markSchema: z.ZodType<MarkOptions> = z
  .strictObject(
    {
      file: z
        .string('must be the path of an image file')
        .regex(/^(?!\w+:\/\/)./, 'must be the path of a local file'),
      position: z.enum(markPositions, `must be one of ${markPositions.join(', ')}`).optional(),
      size: fraction,
      opacity: fraction,
      tile: z.boolean('must be true or false').optional(),
    },
    'must be a map with entries such as "file: logo.png"',
  )
  .refine(({ tile, position }) => tile !== true || position === undefined, {
    path: ['position'],
    message: 'has no effect on a tiled mark; remove it',
  })

export async function readMarks(
  named: Readonly<Record<string, MarkOptions>> = {},
): Promise<{ marks: Marks; problems: ConfigProblem[] }> {
  const marks = new Map<string, Mark>()
  const problems: ConfigProblem[] = []
  for (const [name, options] of Object.entries(named)) {
    try {
      marks.set(name, await readMark(options))
    } catch (error) {
      problems.push({ path: ['marks', name, 'file'], message: messageOf(error) })
    }
  }
  return { marks, problems }
}

async function readMark(options: MarkOptions): Promise<Mark> {
  const { file, position = 'center', size = 0.3, opacity = 0.5, tile = false } = options
  const image = await readMarkFile(file)
  const settings = { position, size, opacity, tile }
  const digest = createHash('sha256').update(JSON.stringify(settings)).update(image).digest('hex')
  return { ...settings, image, digest }
}

/** Does not decode it. Throws the errors of the file system, and an Error without a code for an unsuitable size. */
export async function readMarkFile(file: string): Promise<Buffer> {
  const stats = await stat(file)
  if (!stats.isFile() || stats.size === 0 || stats.size > fileBytesMax)
    throw new Error('must be an image file of at most 4 MiB')
  return readFile(file)
}

/** Draws each mark on its own file, so that a damaged or blank one stops the start, and not the requests of visitors. */
export async function unusableMarks(
  pool: Pick<WorkerPool, 'run'>,
  { marks, limits }: { readonly marks: Marks; readonly limits: ImageLimits },
): Promise<ConfigProblem[]> {
  const problems: ConfigProblem[] = []
  for (const [name, { image }] of marks) {
    const output = withMark(marks, parseVariantText('w=16&h=16&fm=png'), name)
    const job = { original: image, output, limits }
    try {
      await pool.run({ kind: 'read', waiters: [{ client: '' }] }, (worker) => worker.run(job))
    } catch (error) {
      // A busy machine must still start. A mark that cannot be drawn then fails its requests.
      const isBlank = detailOf(error, 'isBlankMark') === true
      if (isBlank || codeOf(error) === 'IMAGE_UNSUPPORTED' || codeOf(error) === 'IMAGE_TOO_LARGE')
        problems.push({ path: ['marks', name, 'file'], message: messageOf(error) })
    }
  }
  return problems
}

/** Adds the mark that the variant names, or instead the one that its bucket requires. Throws MARK_MISSING and SIZE_INVALID. */
export function withMark(marks: Marks, variant: Variant, required: string | undefined): Variant {
  const markName = required ?? variant.edits?.markName
  if (markName === undefined || variant.isFacts === true) return variant
  const mark = marks.get(markName)
  if (mark !== undefined) return { ...variant, edits: { ...variant.edits, markName }, mark }
  if (required === undefined)
    throw new ClusterError('SIZE_INVALID', 'mark must be a name under marks in the image configuration')
  throw new ClusterError(
    'MARK_MISSING',
    `This bucket requires the watermark ${required}: add it under marks in the image configuration, and restart the server`,
  )
}
