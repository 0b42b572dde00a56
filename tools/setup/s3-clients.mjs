// @ts-check
// Installs the npm packages of docs/works-with.md. They are no part of the workspace, so that `npm start` does not fetch them.

import { join } from 'node:path'
import { run, workspaceRoot } from './commands.mjs'
import { step } from './console.mjs'
import { fingerprintContents, readStamp, writeStamp } from './fingerprint.mjs'
import { SetupError } from './setup-error.mjs'

export const s3ClientsFolder = join(workspaceRoot, 'tools', 's3-clients')
const stampPath = join(s3ClientsFolder, 'node_modules', '.backpack-install')

/** @param {string} file a test, relative to the workspace */
export function needsS3Clients(file) {
  return file.startsWith('tools/test/s3-clients/')
}

/** Runs npm for these packages. @param {readonly string[]} args */
export function npmOfS3Clients(args) {
  return run('npm', [...args, '--prefix', s3ClientsFolder, '--ignore-scripts', '--no-audit', '--no-fund'], {
    cwd: s3ClientsFolder,
  })
}

export async function installS3Clients() {
  const wanted = fingerprintContents([join(s3ClientsFolder, 'package-lock.json')])
  if (readStamp(stampPath) === wanted) return
  await step('Installing the S3 clients of the tests', async () => {
    const { exitCode, output } = await npmOfS3Clients(['ci'])
    if (exitCode !== 0) throw new SetupError('The S3 clients could not be installed.', output)
    writeStamp(stampPath, wanted)
  })
}
