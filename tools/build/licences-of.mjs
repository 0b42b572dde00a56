// Collects the licences of bundled libraries, as these licences demand.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { workspaceRoot } from '../setup/commands.mjs'
import { readManifest } from '../setup/workspace.mjs'

const licenceFile = /^(licen[cs]e|copying)([.-].*)?$/i

/**
 * The licence text for a package that contains `files`: name, version and licence of every library among them. Throws when a
 * library has no licence text.
 *
 * @param {readonly string[]} files
 */
export function licencesOf(files) {
  const folders = new Set(files.filter((file) => /[\\/]node_modules[\\/]/.test(file)).map(packageFolder))
  const texts = [...folders].map((folder) => {
    const { name, version, license } = readManifest(folder)
    const file = readdirSync(folder).find((each) => licenceFile.test(each))
    // Some libraries have their licence only in their repository.
    const path =
      file === undefined ? join(workspaceRoot, 'tools/build/licences', `${name}.txt`) : join(folder, file)
    if (!existsSync(path)) throw new Error(`${name} is bundled, and has no licence text`)
    return `${name} ${version} (${license})\n\n${readFileSync(path, 'utf8').trim()}\n`
  })
  const rule = `\n${'-'.repeat(80)}\n\n`
  return ['This package contains code of the following libraries.\n', ...texts.sort()].join(rule)
}

/** @param {string} file */
function packageFolder(file) {
  let folder = dirname(file)
  // Some folders have a package.json that only states the kind of their modules.
  while (!existsSync(join(folder, 'package.json')) || readManifest(folder).version === undefined) {
    folder = dirname(folder)
  }
  return folder
}
