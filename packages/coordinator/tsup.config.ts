import { buildConsole } from '../../tools/build/build-console.mjs'
import { tsupPreset } from '../../tools/build/tsup-preset.mjs'

export default tsupPreset(
  {
    index: 'src/index.ts',
    client: 'src/client.ts',
    server: 'src/server.ts',
    worker: 'src/workers/main.ts',
    'image-child': '../images/src/child/main.ts',
    'cli/shared-work': 'src/admin/shared-work.ts',
    'cli/main': 'src/cli/main.ts',
  },
  () => buildConsole('dist/console.html'),
)
