// The released versions, which the tests of upgrades and rollbacks build from the history of this repository.

import { homedir } from 'node:os'
import { join } from 'node:path'

/** The commit of each release, oldest first. Add a line after each release. @type {Readonly<Record<string, string>>} */
export const releases = {
  '1.0.0': '1a623c9',
  '1.1.0': '30f405a',
  '1.2.0': '48caf70',
  '1.3.0': 'dc579e1',
  '1.4.0': '2ee6dad',
  '1.5.0': 'deb10ed',
  '1.6.0': 'b9aff8b',
}

export const lastRelease = Object.keys(releases).at(-1) ?? ''

/**
 * The checkout of a release. It is outside this workspace, because a build below it can resolve imports to today's packages.
 * @param {string} version
 */
export function releaseFolder(version) {
  return join(
    process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'),
    'backpack',
    `release-${releases[version]}`,
  )
}

/** The file that exists once the build of a release is complete. @param {string} version */
export function builtMarker(version) {
  return join(releaseFolder(version), '.git', 'built')
}
