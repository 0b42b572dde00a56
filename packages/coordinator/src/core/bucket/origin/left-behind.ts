// What can become of an entry of an origin, and what the owner can do about one that is left behind. Pure.
import { type BucketOrigin, defaultOriginBytesPerSecond } from '@backpack/cluster-model'
import { formatCount, shellWord } from '@backpack/system'

export const leftBehindCauses = [
  'not-copied',
  'conflict',
  'bucket-changed',
  'not-accepted',
  'invalid-name',
  'too-large',
  'link',
  'broken-link',
  'hidden-image',
  'name-encoding',
  'name-clash',
  'layout',
  'unreadable',
] as const

export type LeftBehindCause = (typeof leftBehindCauses)[number]

export type Verdict =
  | { readonly state: 'copied' | 'superseded' }
  | { readonly state: 'hidden'; readonly cause: 'hidden'; readonly reason: string }
  | { readonly state: 'left-behind'; readonly cause: LeftBehindCause; readonly reason: string }

export interface LeftBehind {
  readonly cause: LeftBehindCause
  readonly count: number
  readonly examples: string[]
  /** Sentences without the last full stop. */
  readonly remedy: string
}

export interface Move {
  readonly program: string
  readonly bucket: string
  readonly origin: BucketOrigin
  /** The origin is not set, so the advice is to change the command that was given. */
  readonly isDryRun?: boolean
}

const titles: Record<LeftBehindCause, string> = {
  'not-copied': 'Not copied yet',
  conflict: 'Outdated or damaged in the bucket',
  'bucket-changed': 'Conflicts with an upload or delete in the bucket',
  'not-accepted': 'Not accepted by the bucket',
  'invalid-name': 'Names that cannot be used',
  'too-large': 'Too large to be fetched',
  link: 'Symbolic links',
  'broken-link': 'Links that cannot be followed',
  'hidden-image': 'Hidden images',
  'name-encoding': 'Names that are not UTF-8',
  'name-clash': 'Files with the same name',
  layout: 'Files outside the layout',
  unreadable: 'Unreadable',
}

export function leftBehind(cause: LeftBehindCause, reason: string): Verdict {
  return { state: 'left-behind', cause, reason }
}

export const unreachableName = 'It is listed, but cannot be read by its name'

export function isUncopied(verdict: Verdict): boolean {
  return verdict.state === 'left-behind' && verdict.cause === 'not-copied'
}

/** The advice to repeat the command. It has the options that would otherwise return to their defaults. */
export function repetitionOf({ program, bucket, origin, isDryRun }: Move, added?: string): string {
  if (isDryRun === true) return added === undefined ? 'repeat this command' : `add ${added}`
  const { source, endpoint, region, bytesPerSecond, allowsPartialListings } = origin
  const words = [
    [bucket, source],
    endpoint === undefined ? [] : ['--s3-endpoint', endpoint],
    region === undefined ? [] : ['--s3-region', region],
    bytesPerSecond === defaultOriginBytesPerSecond
      ? []
      : [
          '--rate',
          bytesPerSecond % 1024 ** 2 === 0 ? `${bytesPerSecond / 1024 ** 2}mb` : `${bytesPerSecond / 1024}kb`,
        ],
    allowsPartialListings ? ['--partial-listings'] : [],
    added?.split(' ') ?? [],
  ].flat()
  return `run \`${program} bucket origin ${words.map(shellWord).join(' ')}\``
}

export function remediesOf(move: Move): Record<LeftBehindCause, string> {
  const { program, origin, isDryRun } = move
  const bucket = shellWord(move.bucket)
  const repeat = repetitionOf(move)
  const orMoveOut = `or move them out of the origin. Then ${repeat}`
  const resolve = (options: string) =>
    `Where the bucket is right, upload or delete the object again, or move the file out of the origin and set the origin again. To take the origin's version of all others, run \`${program} bucket origin ${bucket} ${options}\`${isDryRun === true ? ' after the switch' : ''}`
  return {
    'not-copied':
      origin.copiedAtMs === undefined
        ? 'Wait until the copy has finished'
        : `Stop whatever still writes to the origin. If a shard was lost, first restore it from a backup, which has its deletions. Then ${repeat}`,
    conflict: resolve('--replace-conflicts'),
    'bucket-changed': `If the bucket is right in all of them, end the move with \`${program} bucket origin ${bucket} --off --force\` when nothing else is left behind. ${resolve('--replace-conflicts --force')}`,
    'not-accepted': `Let the bucket take them with \`${program} bucket accept ${bucket} --anything\`, ${orMoveOut}`,
    'invalid-name': `Rename them, ${orMoveOut}`,
    'too-large': `Split them, ${orMoveOut}`,
    link: `Move them out of the origin if they lead to nothing that you need. To copy what they lead to, ${repetitionOf(move, '--follow-links')}`,
    'broken-link': `Correct the links, ${orMoveOut}`,
    'hidden-image': `Move them out of the origin if you do not need them. To copy them, ${repetitionOf(move, '--hidden-images')}`,
    'name-encoding':
      origin.options?.nameEncoding !== undefined
        ? `Rename them, ${orMoveOut}`
        : `Rename them, or give the encoding in which their names are right. Either way, their URLs change to UTF-8. For Latin-1, ${repetitionOf(move, '--name-encoding latin1')}`,
    'name-clash': `Rename them, ${orMoveOut}`,
    layout: `Upload those that you need, and move them out of the origin. Then ${repeat}`,
    unreadable: `Make them readable for the server, ${orMoveOut}`,
  }
}

/** Two lines without a full stop. */
export function describeLeftBehind({ cause, count, examples, remedy }: LeftBehind): string[] {
  const suchAs = examples.length === 0 ? '' : `, such as ${examples.join('; ')}`
  return [`${titles[cause]}: ${formatCount(count)}${suchAs}`, `  ${remedy}`]
}
