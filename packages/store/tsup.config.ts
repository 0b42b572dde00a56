import { tsupPreset } from '../../tools/build/tsup-preset.mjs'

export default tsupPreset({
  index: 'src/index.ts',
  'cli/main': 'src/cli/main.ts',
  'cli/backpack': '../server/src/cli/run-backpack.ts',
  'names-worker': 'src/index-process-main.ts',
  'opening-thread': 'src/opening-thread-main.ts',
})
