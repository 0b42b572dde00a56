// `node tools/setup/build-release.mjs VERSION` checks out a release in the user's cache directory, and builds it as its README says.

import { rmSync, writeFileSync } from 'node:fs'
import { mustRun } from './commands.mjs'
import { builtMarker, releaseFolder, releases } from './releases.mjs'

const [, , version = ''] = process.argv
const commit = releases[version]
if (commit === undefined) throw new TypeError(`tools/setup/releases.mjs knows no version ${version}`)
const cwd = releaseFolder(version)
rmSync(cwd, { recursive: true, force: true })
await mustRun('git clone', 'git', ['clone', '--quiet', '--no-checkout', '.', cwd])
await mustRun('git checkout', 'git', ['checkout', '--quiet', commit], { cwd })
await mustRun(`The build of ${version}`, 'npm', ['run', 'build'], { cwd, env: { BACKPACK_SKIP_TYPES: '1' } })
writeFileSync(builtMarker(version), '')
