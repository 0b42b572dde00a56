// Follows the README and the quick start in an empty project. Test files need the tags curl and openssl.
import { openBrowser } from '@backpack/test-cluster/browser'
import { isListening } from '@backpack/test-cluster/is-listening'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { runProgram } from '@backpack/test-cluster/servers/run-program'
import { ServerProcess } from '@backpack/test-cluster/servers/server-process'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { copyFileSync, readFileSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { packRelease } from '../../setup/pack-published.mjs'
import { findTool } from '../../setup/workspace.mjs'
import type { ServedRepository } from './served-repository.js'
import { photo } from './server-round-trip.js'
import type { UserProject } from './user-project.js'

type Sharp = (image: Buffer) => { metadata(): Promise<object> }

const cloneStartMs = 400_000
const { version } = createRequire(import.meta.url)('../../../package.json') as { version: string }
const installLine = `npm install ./backpack-${version}.tgz\n`

/** Runs the README's `npm start` and its requests in a fresh clone, and looks at the photo in the console. Needs the tag chromium. */
export async function followReadmeInClone({ url }: ServedRepository): Promise<void> {
  const cwd = temporaryDirectory()
  const type = async (commands: string) =>
    expect(await runProgram('sh', ['-ec', commands], { cwd })).toMatchObject({ exitCode: 0 })
  await type(`git clone --quiet ${url.replace('git+', '')} .`)
  // The lines run unchanged unless the developer's own server has the default ports.
  const isTaken = await isListening(12002)
  const port = isTaken ? await freePort() : 12002
  const blocks = await readCodeBlocks('README.md', port)
  const [start, test, requests] = [blocks.next(), blocks.next(), blocks.next()]
  // It would run the tests again. Continuous integration calls it.
  expect(test).toBe('npm test\n')
  const command = isTaken ? start.replace('start', `start -- --port ${port}`) : start
  // On another file system pnpm would begin a new store, download every package, compile the ZooKeeper client, and leave it all behind.
  const store = await runProgram(findTool('pnpm'), ['store', 'path'], { cwd: workspaceRoot })
  expect(store).toMatchObject({ exitCode: 0 })
  const env = { ...process.env, npm_config_store_dir: dirname(store.stdout.trim()) }
  const server = new ServerProcess('sh', ['-ec', command], { cwd, env })
  onTestFinished(() => server.stop())
  await server.printed(/Ctrl-C stops it/, cloneStartMs)

  // Without --fail, curl prints an error response to the upload, and saves one to the download.
  expect(await runProgram('sh', ['-ec', requests], { cwd })).toMatchObject({ exitCode: 0, stdout: '' })
  // Another test file in this process may have loaded @backpack/images, after which sharp reads no paths.
  const small = readFileSync(join(cwd, 'small.jpg'))
  expect(small.toString('latin1', 0, 500)).toMatch(/^ÿØ/)
  const sharp = createRequire(join(workspaceRoot, 'packages/coordinator/package.json'))('sharp') as Sharp
  expect(await sharp(small).metadata()).toMatchObject({ format: 'jpeg', width: 400 })
  await type('test -z "$(git status --porcelain)"')
  // A page that has pointed its own host name at this machine gets nothing.
  await type(`curl -si -H 'Host: example.com' 127.0.0.1:${port}/photos/sample.jpg | grep -q '^HTTP/1.1 403'`)
  const page = await (await openBrowser()).newPage()
  page.setDefaultTimeout(120_000)
  await page.goto(`http://127.0.0.1:${port}/-/ui`)
  await page.getByRole('link', { name: /^photos/ }).click()
  await page.getByTitle('sample.jpg').locator('img.loaded').waitFor()
}

/** Installs Backpack with the command of the README and the quick start, and adds the SDK and the photo that they use. */
export async function installAsReadmeSays(project: UserProject): Promise<void> {
  await packRelease(project.directory)
  await project.typeInstall(installLine, {})
  project.link('@aws-sdk')
  copyFileSync(photo, join(project.directory, 'cat.jpg'))
}

/** Runs the README's requests against the installed server, and the example of the library. */
export async function followReadme(project: UserProject): Promise<void> {
  const blocks = await readCodeBlocks('README.md')
  expect([blocks.next(), blocks.next()]).toEqual(['npm start\n', 'npm test\n'])
  const [requests, install] = [blocks.next(), blocks.next()]
  const stop = await startServer(project, afterInstall(install))
  await project.type(requests.replace('docs/sample.jpg', 'cat.jpg'))
  expect(await describeImage(project, 'small.jpg')).toMatch(/^jpeg 400x/)
  await stop()
  expect(blocks.remaining).toEqual([])

  const library = await readCodeBlocks('docs/applications/library.md')
  expect(await project.runModule('library.mjs', library.next())).toMatch(/^cat\.jpg /)
}

/** Runs the blocks that follow the quick start's install command. */
export async function followQuickStart(project: UserProject): Promise<void> {
  const blocks = await readCodeBlocks('docs/start/quick-start.md')
  rmSync(join(project.directory, 'data'), { recursive: true, force: true })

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

/** The code blocks of a page in their order, without those that show output, and with a free port in place of the default one. */
async function readCodeBlocks(
  path: string,
  given?: number,
): Promise<{ next: () => string; remaining: readonly string[] }> {
  const port = given ?? (await freePort())
  const page = readFileSync(join(workspaceRoot, path), 'utf8')
    .replaceAll('127.0.0.1:12002', `127.0.0.1:${port}`)
    .replaceAll('npx backpack start', `$& --port ${port}`)
  const remaining = [...page.matchAll(/^```(\w*)\n([^]*?)^```/gm)].flatMap(([, language, block = '']) =>
    language === 'text' ? [] : [block],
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
