// Follows the README and the quick start in an empty project. Test files need the tags curl, openssl and s3-clients.
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { copyFileSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { s3ClientsFolder } from '../../setup/programs.mjs'
import { readManifest } from '../../setup/workspace.mjs'
import type { ServedRepository } from './served-repository.js'
import { photo } from './server-round-trip.js'
import type { UserProject } from './user-project.js'

const installLine = 'npm install "$BACKPACK_GIT_URL"\n'

/** Installs Backpack with the README's command, and runs the README's other blocks. */
export async function followReadme(project: UserProject, { url }: ServedRepository): Promise<void> {
  const blocks = await readCodeBlocks('README.md')
  await project.typeInstall(installLine, { BACKPACK_GIT_URL: url })
  project.link('@aws-sdk', s3ClientsFolder)
  copyFileSync(photo, join(project.directory, 'cat.jpg'))

  const stop = await startServer(project, afterInstall(blocks.next()))
  await project.type(blocks.next())
  expect(await describeImage(project, 'small.jpg')).toMatch(/^jpeg 400x/)
  await stop()

  // The commands for a clone would run this test again, so they are only looked up.
  const scripts = blocks.next().trimEnd().split('\n')
  const known = Object.keys(readManifest(workspaceRoot).scripts ?? {})
  for (const line of scripts) expect(known).toContain(/^npm (?:run )?(\S+)/.exec(line)?.[1])

  expect(await project.runModule('server.mjs', blocks.next())).toMatch(/^200 \d+\n$/)
  expect(await project.runModule('library.mjs', blocks.next())).toMatch(/ 30789\n$/)
  expect(blocks.remaining).toEqual([])
}

/** Call it after followReadme(), which has run the same install command. */
export async function followQuickStart(project: UserProject): Promise<void> {
  const blocks = await readCodeBlocks('docs/start/quick-start.md')
  rmSync(join(project.directory, 'data'), { recursive: true })

  const stopOpen = await startServer(project, afterInstall(blocks.next()))
  expect(await project.type(blocks.next())).toContain('<Key>pets/cat.jpg</Key>')
  await project.type(blocks.next())
  expect(await describeImage(project, 'thumbnail.webp')).toBe('webp 200x200\n')
  await stopOpen()

  const stopPrivate = await startServer(project, blocks.next())
  expect(await project.type(blocks.next())).toMatch(/^HTTP\/1.1 403 /)
  const presignedUrl = await project.runModule('upload.mjs', blocks.next())
  await project.type(`curl -o presigned.jpg '${presignedUrl.trim()}'`)
  expect(await describeImage(project, 'presigned.jpg')).toMatch(/^jpeg 400x/)
  await stopPrivate()
  expect(blocks.remaining).toEqual([])
}

/** The code blocks of a page in their order, without diagrams, and with a free port in place of the default one. */
async function readCodeBlocks(path: string): Promise<{ next: () => string; remaining: readonly string[] }> {
  const port = await freePort()
  const page = readFileSync(join(workspaceRoot, path), 'utf8')
    .replaceAll('127.0.0.1:12002', `127.0.0.1:${port}`)
    .replaceAll('npx backpack start', `$& --port ${port}`)
  const remaining = [...page.matchAll(/^```(\w*)\n([^]*?)^```/gm)].flatMap(([, language, block = '']) =>
    language === 'mermaid' ? [] : [block],
  )
  return { next: () => remaining.shift() ?? expect.unreachable(`${path} has too few code blocks`), remaining }
}

function afterInstall(block: string): string {
  expect(block.slice(0, installLine.length)).toBe(installLine)
  return block.slice(installLine.length)
}

/** Resolves when the server is ready, with a function that presses Ctrl-C. */
async function startServer(project: UserProject, commands: string): Promise<() => Promise<void>> {
  const { server, stop } = project.startTyped(commands)
  await server.printed(/^Serving /m)
  return stop
}

function describeImage(project: UserProject, name: string): Promise<string> {
  const module = `
import sharp from 'sharp'
const { format, width, height } = await sharp('${name}').metadata()
console.log(format + ' ' + width + 'x' + height)`
  return project.runModule('describe-image.mjs', module)
}
