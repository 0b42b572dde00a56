// `backpack import` and `backpack export`. They work on a bucket of a server, or on a single store.
import { type Command, fileOption, type SharedCommand, usageError, type Work } from '@backpack/command-line'
import { isBucketName } from '@backpack/protocol'
import { exportCommand as storeExport, importCommand as storeImport } from '@backpack/store/internal'
import { exportCommand as bucketExport, importCommand as bucketImport } from '../shared-commands/transfer.js'
import { loadOwnerWork } from './load-work.js'
import { type Given, meansStore } from './server-or-store.js'
import { withoutClusterOptions } from './shared.js'

type Options = NonNullable<Command['options']>
type StoreForm = typeof storeImport

const bucketGroup = 'Only for a bucket:'
const storeGroup = 'Only for a single store:'

export const importCommand: Command = {
  ...storeImport,
  describe: 'Import files into a bucket',
  positionals: {
    source: {
      type: 'string',
      describe:
        "A directory, whose files are stored under their relative paths. For a bucket also s3://bucket/folder or a store's URL, and for a single store a file written by export --format ndjson",
    },
    directory: {
      type: 'string',
      describe: 'BUCKET, BUCKET/FOLDER/, or the data directory of a single store',
    },
  },
  options: combineOptions(storeImport, bucketImport),
  optionGroups: {
    'What to store': ['prefix', 'keep', 'verify', 'header', 'expire-after'],
    'From a directory': ['follow-links', 'exclude-hidden', 'hidden-images', 'layout', 'name-encoding'],
  },
  examples: [
    ['$0 import ./pictures photos', 'Fill the bucket photos of the server in ./data, running or not'],
    [
      '$0 import ./site photos --exclude-hidden --verify',
      'Leave out .htaccess and the like, and compare everything afterwards',
    ],
    ['$0 import s3://old/uploads photos --s3-endpoint http://minio:9000', 'Migrate from another S3 service'],
    ...storeImport.examples,
  ],
  epilogue: combineEpilogues(storeImport, bucketImport),
  load: () => Promise.resolve(bucketOrStore('import', { ofStore: storeImport, ofBucket: bucketImport })),
}

export const exportCommand: Command = {
  ...storeExport,
  describe: 'Export a bucket',
  positionals: {
    directory: {
      type: 'string',
      describe: 'BUCKET, BUCKET/PREFIX, or the data directory of a single store, which may be running',
    },
    target: {
      type: 'string',
      describe:
        "A directory. For a bucket also s3://bucket/folder or a store's URL, and with --format ndjson a new file, or - for standard output",
    },
  },
  options: combineOptions(storeExport, bucketExport),
  optionGroups: {
    'Existing files': ['keep', 'replace'],
  },
  examples: [
    ['$0 export photos ./copy', 'Write each photo of a bucket as a file; later runs copy only what is new'],
    ...storeExport.examples,
  ],
  epilogue: combineEpilogues(storeExport, bucketExport),
  load: () => Promise.resolve(bucketOrStore('export', { ofStore: storeExport, ofBucket: bucketExport })),
}

function combineOptions(ofStore: StoreForm, ofBucket: SharedCommand): Options {
  const bucketOptions = withoutClusterOptions(ofBucket.options)
  const combined = Object.entries({ ...bucketOptions, ...ofStore.options }).map(([name, option]) => {
    if (!(name in bucketOptions)) return [name, { ...option, group: storeGroup }] as const
    return [name, name in (ofStore.options ?? {}) ? option : { ...option, group: bucketGroup }] as const
  })
  return { file: { ...fileOption.file, group: bucketGroup }, ...Object.fromEntries(combined) }
}

function combineEpilogues(ofStore: StoreForm, ofBucket: SharedCommand): string {
  return `For a bucket: ${ofBucket.epilogue}\n\nFor a single store: ${ofStore.epilogue}`
}

function bucketOrStore(
  name: 'import' | 'export',
  { ofStore, ofBucket }: { readonly ofStore: StoreForm; readonly ofBucket: SharedCommand },
): Work {
  return async (parsed, signal) => {
    const given = parsed as Given
    const { directory } = given
    const options = combineOptions(ofStore, ofBucket)
    if (meansStore(given, name === 'import' ? ' To create a single store there, add --store.' : '')) {
      refuseOptions(given, options, { group: bucketGroup, reason: 'only for a bucket' })
      return (await ofStore.load())(given, signal)
    }
    refuseOptions(given, options, { group: storeGroup, reason: 'only for a single store' })
    if (directory === undefined)
      throw usageError(
        'Give the source and the bucket, or --url for a running single store: backpack import SOURCE BUCKET',
      )
    return (await loadOwnerWork(name))({ ...given, ...folderOf(name, given) }, signal)
  }
}

/** An import goes into a folder, so its prefix ends with a slash. */
function folderOf(
  name: 'import' | 'export',
  { directory, prefix }: Given,
): { bucket: unknown; prefix: unknown } {
  const [, bucket = '', folder = ''] = /^([^/]+)\/(.*)$/s.exec(String(directory)) ?? []
  if (!isBucketName(bucket)) return { bucket: directory, prefix }
  if (folder === '') return { bucket, prefix }
  if (prefix) throw usageError('prefix: is already given after the bucket')
  return { bucket, prefix: name === 'import' ? folder.replace(/\/?$/, '/') : folder }
}

/** An option of the other form would have no effect. */
function refuseOptions(
  given: Given,
  options: Options,
  { group, reason }: { group: string; reason: string },
): void {
  const refused = Object.entries(options).flatMap(([name, option]) =>
    option.group === group && given[name] !== option.default ? name : [],
  )
  if (refused.length > 0) throw usageError(`${refused.join(', ')}: ${reason}`)
}
