// Reads the options that say how a source is read. Imports and `bucket origin` share them.
import { usageError } from '@backpack/command-line'
import * as z from 'zod'
import { nameDecoder } from '../sources/name-encoding.js'
import type { SourceOptions } from '../sources/source-options.js'

/** The negation, such as --no-prefix, gives false. It means the same as an empty value. */
const text = z.preprocess((given) => (given === false ? '' : given), z.string())

/** Commands spread this into their schema. */
export const sourceArguments = {
  prefix: text.optional(),
  followLinks: z.boolean().optional(),
  nameEncoding: text
    .refine(
      (label) => label === '' || nameDecoder(label) !== undefined,
      'must be a legacy encoding, such as latin1',
    )
    .optional(),
  excludeHidden: z.boolean().optional(),
  hiddenImages: z.boolean().optional(),
  layout: text.pipe(z.enum(['rails', ''], 'must be rails')).optional(),
  acls: z.boolean().optional(),
  public: z.boolean().optional(),
  ignoreEtags: z.boolean().optional(),
}

type SourceArguments = Omit<SourceOptions, 'layout'> & { readonly layout?: 'rails' | '' | undefined }

/** `defaults` fills in what was not given, as far as it suits the source. Throws a usage error for an option that would have no effect. */
export function sourceOptionsOf(
  given: SourceArguments,
  kind: 'directory' | 's3' | 'other',
  defaults: SourceOptions = {},
): SourceOptions {
  const chosen = <Key extends keyof SourceOptions>(key: Key) =>
    ((given[key] ?? defaults[key]) || undefined) as SourceOptions[Key]
  const prefix = chosen('prefix')
  if (given.acls && kind === 'other') throw usageError('acls: only with s3:// or an export')
  if (given.acls && given.public) throw usageError('public: cannot be combined with --acls')
  // Each of the two replaces the other in the defaults.
  const access = {
    acls: given.public ? undefined : chosen('acls'),
    public: given.acls ? undefined : chosen('public'),
  }
  if (given.ignoreEtags && kind !== 's3') throw usageError('ignore-etags: only with s3://')
  if (kind !== 'directory') {
    const misplaced = Object.entries({
      'follow-links': given.followLinks,
      'name-encoding': given.nameEncoding,
      'exclude-hidden': given.excludeHidden,
      'hidden-images': given.hiddenImages,
      layout: given.layout,
    }).flatMap(([option, value]) => (value ? option : []))
    if (misplaced.length > 0) throw usageError(`${misplaced.join(', ')}: valid only with a directory`)
    return { prefix, ...access, ignoreEtags: chosen('ignoreEtags') }
  }
  const excludeHidden = given.excludeHidden ?? defaults.excludeHidden
  if (given.hiddenImages && excludeHidden === false)
    throw usageError('hidden-images: not with --no-exclude-hidden')
  return {
    prefix,
    followLinks: chosen('followLinks'),
    nameEncoding: chosen('nameEncoding'),
    excludeHidden,
    hiddenImages: chosen('hiddenImages'),
    layout: chosen('layout'),
    ...access,
  }
}
