import { tsupPreset } from './build/tsup-preset.mjs'

export default tsupPreset({ 'embedded/main': 'src/embedded/main.ts' })
