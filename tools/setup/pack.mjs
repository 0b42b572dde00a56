// `npm run pack`: packs the published packages into packed/, and says how to install them.

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { workspaceRoot } from './commands.mjs'
import { packPublished } from './pack-published.mjs'

const folder = join(workspaceRoot, 'packed')
rmSync(folder, { recursive: true, force: true })
const tarballs = await packPublished(folder)
console.log(`They install together or alone, with npm, and with \`pnpm add\` and \`yarn add\`:
  npm install ${folder}/*.tgz
or, to import them without the scope:
${tarballs.map(({ plainName, path }) => `  npm install ${plainName}@file:${path}`).join('\n')}`)
