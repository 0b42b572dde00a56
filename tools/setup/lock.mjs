// @ts-check
// `npm run lock`: updates the root package.json and the lockfiles after the dependencies or commands of a package have changed.
// pnpm-lock.yaml is for the workspace, package-lock.json for those who install from the repository.

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { run, workspaceRoot } from './commands.mjs'
import { step } from './console.mjs'
import { pnpm } from './pnpm.mjs'
import { runScript } from './prepare.mjs'
import { deriveRootPackage } from './root-package.mjs'
import { npmOfS3Clients } from './s3-clients.mjs'
import { SetupError } from './setup-error.mjs'

const manifestPath = join(workspaceRoot, 'package.json')

await runScript(async () => {
  const manifest = JSON.parse(readFileSync(manifestPath, 'utf8'))
  writeFileSync(manifestPath, `${JSON.stringify({ ...manifest, ...deriveRootPackage() }, null, 2)}\n`)
  await update('pnpm-lock.yaml', () => pnpm(['install', '--lockfile-only', '--no-frozen-lockfile']))
  await update('package-lock.json', () => run('npm', ['install', '--package-lock-only', '--ignore-scripts']))
  await update('the lockfile of the S3 clients', () => npmOfS3Clients(['install', '--package-lock-only']))
  return 0
})

/** @param {string} name @param {() => Promise<import('./commands.mjs').CommandResult>} work */
function update(name, work) {
  return step(`Updating ${name}`, async () => {
    const { exitCode, output } = await work()
    if (exitCode !== 0) throw new SetupError(`${name} could not be updated.`, output)
  })
}
