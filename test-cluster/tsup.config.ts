import { tsupPreset } from '../tools/build/tsup-preset.mjs'

// For programs in plain JavaScript: `npm run cluster` and the benchmarks. Tests import the source.
export default tsupPreset({ index: 'src/index.ts', 'cli/main': 'src/cli/main.ts' })
