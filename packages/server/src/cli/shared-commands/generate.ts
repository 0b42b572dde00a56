import { jsonOption, type SharedCommand } from '@backpack/command-line'

export const generateCommand: SharedCommand = {
  usage: 'generate [folder] [variants..]',
  describe: 'Generate thumbnails for stored photos',
  positionals: {
    folder: {
      type: 'string',
      describe: 'BUCKET, or BUCKET/PREFIX for the names that begin with PREFIX; default: show the latest run',
    },
    variants: {
      type: 'string',
      array: true,
      describe:
        'Query strings, or names from `sizes` in the image configuration; default: the presets of the server',
    },
  },
  options: {
    yes: {
      type: 'boolean',
      default: false,
      describe: 'Start it, and wait for its end; default: only print the plan',
    },
    detach: { type: 'boolean', default: false, describe: 'With --yes, do not wait' },
    watch: {
      type: 'boolean',
      default: false,
      describe: 'Show the progress of the current run until it ends',
    },
    cancel: { type: 'boolean', default: false, describe: 'End the current run; its variants stay' },
    ...jsonOption,
  },
  examples: [
    ['$0 generate photos', 'Estimate the time and the space that the presets of a bucket need'],
    ['$0 generate photos --yes', 'Generate them'],
    ["$0 generate photos/2026/ w=800 'w=200&h=200&fit=crop' --yes", 'Generate two variants for one folder'],
    ['$0 generate --watch', 'Follow the current run'],
    ['$0 generate --cancel', 'End it'],
  ],
  epilogue: [
    'The server does the work, one run at a time. It continues if you interrupt this command, and after a restart. It skips the variants that exist, gives way to visitors and uploads, and stops before it would evict other variants.',
    '',
    'Exit code 1: the run has stopped early, or was cancelled. Exit code 3: it has finished, but some photos have failed.',
  ].join('\n'),
}
