// `npm run pack`: packs the release's tarball and the separate packages into packed/, and says how to install them.

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { workspaceRoot } from './commands.mjs'
import { packPublished, packRelease } from './pack-published.mjs'

const folder = join(workspaceRoot, 'packed')
rmSync(folder, { recursive: true, force: true })
const tarballs = await packPublished(folder)
// It has its own folder, so that packed/*.tgz does not install every command twice.
const release = await packRelease(join(folder, 'release'))
console.log(`To install all of Backpack:
  npm install ${release}

The separate packages install together or alone, also with \`pnpm add\` and \`yarn add\`:
  npm install ${folder}/*.tgz
or, to import them without the scope:
${tarballs.map(({ plainName, path }) => `  npm install ${plainName}@file:${path}`).join('\n')}`)
