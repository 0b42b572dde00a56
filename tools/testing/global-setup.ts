// Runs once before the tests, however vitest was started: builds the packages, installs the programs that the selected files need,
// and makes the directory for their temporary files.
import { existsSync, mkdirSync, statfsSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestProject } from 'vitest/node'
import { TemporaryDirectory } from '../../test-cluster/src/servers/temporary-directory.js'
import { catalogue, ensurePrograms, installPrograms } from '../setup/programs.mjs'
import { buildWorkspace } from '../setup/workspace.mjs'
import { programsOf } from './program-tags.js'

/** Linux keeps these files in memory, so that no test waits for a disk that others use too. */
const memoryFolder = '/dev/shm'
/** Containers have 64 MB there, which is too little. */
const memoryBytesMin = 2 * 1024 ** 3

export async function setup(project: TestProject): Promise<() => void> {
  // The release gate and the search must not pass by skipping files.
  const isRelease = project.vitest.projects.some(({ name }) => name === 'release')
  const install = isRelease ? ensurePrograms : installPrograms
  await install(project.vitest.state.getPaths().flatMap(programsOf))
  await buildWorkspace()
  project.onTestsRerun(async () => void (await buildWorkspace()))
  process.env['TMPDIR'] = hasRoomInMemory() ? memoryFolder : tmpdir()
  // It is also removed when the run is killed.
  const scratch = new TemporaryDirectory()
  process.env['TMPDIR'] = scratch.path
  // Each start of a server or command then loads its code faster. The gate starts them as users do.
  if (!isRelease) process.env['NODE_COMPILE_CACHE'] = join(scratch.path, 'compile-cache')
  process.env['BACKPACK_UNTAGGED'] = writeUntaggedCommands()
  return () => scratch.remove()
}

function hasRoomInMemory(): boolean {
  if (!existsSync(memoryFolder)) return false
  const { bavail, bsize } = statfsSync(memoryFolder)
  return bavail * bsize >= memoryBytesMin
}

/** Makes a folder for each program, with commands that fail. file-setup.ts puts it on the PATH of files without the tag. */
function writeUntaggedCommands(): string {
  const folder = join(import.meta.dirname, '../../node_modules/.cache/untagged')
  for (const [name, { commands = [] }] of Object.entries(catalogue)) {
    mkdirSync(join(folder, name), { recursive: true })
    const script = `#!/bin/sh\necho 'The test file needs the line: // @module-tag ${name}' >&2\nexit 127\n`
    for (const command of commands) writeFileSync(join(folder, name, command), script, { mode: 0o755 })
  }
  return folder
}
