// Follows the README in a project that has installed Backpack from its repository. Test files need the tags curl, openssl and
// s3-clients.
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { copyFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { s3ClientsFolder } from '../../setup/programs.mjs'
import { photo } from './server-round-trip.js'
import type { UserProject } from './user-project.js'

/** Runs the shell blocks of the first screen, and every JavaScript block. */
export async function followReadme(project: UserProject): Promise<void> {
  const port = await freePort()
  const readme = readFileSync(join(workspaceRoot, 'README.md'), 'utf8')
    .replaceAll('127.0.0.1:12002', `127.0.0.1:${port}`)
    .replaceAll('0.0.0.0', '127.0.0.1')
    .replaceAll(/^npx backpack start/gm, `$& --port ${port}`)
  const blocksOf = (language: string) =>
    [...readme.matchAll(/^```(\w+)\n([^]*?)^```/gm)].flatMap(([, name, block = '']) =>
      name === language ? [block] : [],
    )
  const [install = '', requests = '', withKey = ''] = blocksOf('sh')
  copyFileSync(photo, join(project.directory, 'cat.jpg'))

  const installLine = /^npm install github:OWNER\/backpack .*\n/
  expect(install).toMatch(installLine)
  const open = project.startTyped(install.replace(installLine, ''))
  await open.server.printed(/^Serving /m)
  await project.type(requests)
  const measure =
    "import sharp from 'sharp'; console.log(String((await sharp('small.jpg').metadata()).width))"
  expect(await project.runModule('measure.mjs', measure)).toBe('400\n')
  await open.stop()

  const closed = project.startTyped(withKey)
  await closed.server.printed(/^Serving /m)
  expect((await fetch(`http://127.0.0.1:${port}/photos/cat.jpg`)).status).toBe(403)
  await closed.stop()

  project.link('@aws-sdk', s3ClientsFolder)
  const printed = []
  for (const block of blocksOf('js')) printed.push(await project.runModule('readme.mjs', block))
  expect(printed).toEqual([expect.stringMatching(/^200 \d+\n$/), expect.stringMatching(/ 30789\n$/)])
}
