import { buildConsole } from '../../tools/build/build-console.mjs'
import { tsupPreset } from '../../tools/build/tsup-preset.mjs'

export default tsupPreset(
  {
    index: 'src/index.ts',
    client: 'src/client.ts',
    server: '../server/src/index.ts',
    worker: 'src/workers/main.ts',
    'image-child': '../images/src/child/main.ts',
    'names-worker': '../store/src/index-process-main.ts',
    'opening-thread': '../store/src/opening-thread-main.ts',
    'cli/main': 'src/cli/main.ts',
    'cli/admin': '../server/src/cli/run-admin.ts',
    'cli/server-work': '../server/src/cli/server-work.ts',
  },
  () => buildConsole('dist/console.html'),
)
