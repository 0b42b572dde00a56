// @ts-check

/**
 * What is built in each folder: source files by the name of the result. `index` becomes dist/index.js.
 *
 * @type {Readonly<Record<string, Readonly<Record<string, string>>>>}
 */
export const entriesOf = {
  'packages/store': {
    index: 'src/index.ts',
    'cli/main': 'src/cli/main.ts',
    'names-worker': 'src/names/worker.ts',
  },
  'packages/coordinator': {
    index: 'src/index.ts',
    client: 'src/client.ts',
    'image-child': 'src/images/work/child.ts',
    'cli/main': 'src/cli/main.ts',
  },
  'packages/replicator': { index: 'src/index.ts', 'cli/main': 'src/cli/main.ts' },
  tools: { 'embedded/main': 'src/embedded/main.ts' },
  // For programs in plain JavaScript: `npm run cluster` and the benchmarks. Tests import the source.
  'test-cluster': { index: 'src/index.ts', 'cli/main': 'src/cli/main.ts' },
}
