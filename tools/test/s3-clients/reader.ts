// Simulates a reader of a guide in docs/applications: a home directory with the page's files, and the server that the page starts.
import { builtCommand } from '@backpack/test-cluster/built-command'
import { readPage, runAsTyped } from '@backpack/test-cluster/page-commands'
import { environmentOf } from '@backpack/test-cluster/run-command'
import { ServerProcess } from '@backpack/test-cluster/servers/server-process'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { s3ClientsFolder } from '../../setup/programs.mjs'
import { photo } from '../install/server-round-trip.js'

const clientsPage = 'applications/s3-clients.md'
/** A page has this link instead of a first section that starts the server. */
const startLink = '(s3-clients.md#starting-backpack)'
const hostOnPage = '127.0.0.1:12002'
/** A block whose first line is a comment that names a file. */
const fileBlock = /^```(?!sh)\w+\n(?:\/\/|#|<%#|<!--) (?:~\/)?(\S+)(?: %>| -->)?\n([^]*?)^```/gm
const startLine = /^(.*?)(?:npx )?backpack (start.*)$/
/** No client may find the account or the settings of the user who runs the tests. */
const foreignVariable = /^((AWS|RCLONE|RESTIC|S3CMD|XDG)_\w+|\w+_proxy)$/i

const textOf = (page: string) => fs.readFileSync(join(workspaceRoot, 'docs', page), 'utf8')

export class Reader {
  readonly home = temporaryDirectory()
  /** Maps text on the page to its replacement in the test. */
  readonly here = new Map<string, string>()
  readonly #page: string
  readonly #env = { HOME: this.home, LC_ALL: 'C.UTF-8' }
  readonly #exports: string[] = []

  private constructor(page: string) {
    this.#page = page
  }

  /** Starts the server as the page says, and saves the page's files. The reader already has `files`. `known` are entries for `here`. */
  static async start(
    page = clientsPage,
    files: Readonly<Record<string, string>> = {},
    known: Readonly<Record<string, string>> = {},
  ): Promise<Reader> {
    const reader = new Reader(page)
    const { home, here } = reader
    fs.symlinkSync(join(s3ClientsFolder, 'node_modules'), join(home, 'node_modules'))
    fs.cpSync(join(s3ClientsFolder, 'trials'), join(home, 'trials'), { recursive: true })
    fs.copyFileSync(photo, join(home, 'cat.jpg'))
    for (const name of ['cat.jpg', 'pets/Kätzchen + 100% & co.jpg'])
      reader.write(`pictures/${name}`, randomBytes(20_000))
    reader.write('pictures/empty', '')
    for (const [name, contents] of Object.entries(files)) reader.write(name, contents)
    for (const [text, replacement] of Object.entries(known)) here.set(text, replacement)
    // The start may need a file, and a file may need the server's port.
    reader.#saveFiles()
    const startPage = textOf(page).includes(startLink) ? clientsPage : page
    const [[heading, commands] = ['', []]] = readPage(startPage)
    if (commands.length > 0) await reader.follow(heading, startPage)
    reader.#saveFiles()
    return reader
  }

  #saveFiles(): void {
    // Trials inspect the bucket with s3.mjs of the clients' page.
    for (const each of new Set([clientsPage, this.#page])) {
      for (const [, name = '', contents = ''] of textOf(each).matchAll(fileBlock))
        this.write(
          name,
          [...this.here].reduce((text, [from, to]) => text.replaceAll(from, to), contents),
        )
    }
  }

  write(name: string, contents: string | Buffer): void {
    const path = join(this.home, name)
    fs.mkdirSync(dirname(path), { recursive: true })
    fs.writeFileSync(path, contents)
  }

  /** Runs the commands of a section. Returns their output. */
  async follow(heading: string, name = this.#page, only = /^/): Promise<string> {
    const commands = (readPage(name).get(heading) ?? []).filter((command) => only.test(command))
    expect(commands).not.toEqual([])
    let printed = ''
    for (const command of commands) {
      if (command.startsWith('export ')) this.#exports.push(command)
      else if (startLine.test(command)) await this.#serve(command)
      else printed += await this.type(command)
    }
    return printed
  }

  /** Runs a page's CORS command for the origin of a test's site. */
  async allowOrigin(origin: string, page = this.#page): Promise<void> {
    this.here.set('http://localhost:3000', origin)
    const commands = [...readPage(page).values()].flat()
    await this.type(commands.find((command) => command.includes(' bucket cors ')) ?? 'false')
  }

  /** Rejects if the command fails. */
  type(command: string): Promise<string> {
    return runAsTyped(this.#script(command), { root: this.home, here: this.here, env: this.#env })
  }

  /** Starts a program that runs until the test ends. */
  launch(command: string): ServerProcess {
    const env = environmentOf({ env: this.#env })
    const server = new ServerProcess('sh', ['-c', this.#script(`exec ${command}`)], { cwd: this.home, env })
    onTestFinished(() => server.stop())
    return server
  }

  /** Runs the page's `backpack start` on free ports, with a domain for virtual-hosted buckets. */
  async #serve(command: string): Promise<void> {
    const ports = '--port 0 --store-port 0 --plain-port 0 --s3-domain s3.test'
    const backpack = `'${process.execPath}' '${builtCommand('backpack')}'`
    const server = this.launch(command.replace(startLine, `env $1${backpack} $2 ${ports}`))
    const [, host = ''] = await server.printed(/^Serving \S+ at http:\/\/(\S+) /m)
    const [, plainUrl] = await server.printed(/^Plain API: (\S+)\n/m)
    this.here.set(hostOnPage, host)
    this.#exports.push(`export PLAIN_URL=${plainUrl}`)
  }

  #script(command: string): string {
    const unset = Object.keys(process.env).filter((name) => foreignVariable.test(name))
    const before = [
      ...unset.map((name) => `unset ${name}`),
      'export AWS_EC2_METADATA_DISABLED=true',
      ...this.#exports,
    ]
    return [...before, command].join('\n')
  }
}
