// What the dry run of a move says about MinIO. docs/applications/minio.md has the same commands. Pure.
import type { NamedBucket } from '@backpack/cluster-model'
import type { CoreArguments } from '../cluster-options.js'
import { commandText } from '../command-text.js'

/** One warning for each default of MinIO that the bucket does not match yet. */
export function warnOfMinioDefaults(
  { name, stripsSlashes, cors }: NamedBucket,
  args: CoreArguments,
): string[] {
  return [
    stripsSlashes === true &&
      `MinIO takes /a//1.jpg for a/1.jpg, and bucket ${name} does not. Run \`${commandText(args, ['bucket', 'strip-slashes', name])}\` again`,
    stripsSlashes === undefined &&
      `MinIO takes /a.jpg and a.jpg for the same key, and bucket ${name} does not. If your application's keys may begin with a slash, run \`${commandText(args, ['bucket', 'strip-slashes', name])}\` before the move`,
    cors.length === 0 &&
      `By default, MinIO accepts requests from the pages of every site, and bucket ${name} from none. If browsers upload or fetch objects, run \`${commandText(args, ['bucket', 'cors', name, '*'])}\`, or name your sites in place of the star`,
  ].filter((warning) => warning !== false)
}
