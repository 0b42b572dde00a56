// Simulates a reader of docs/guides/s3-clients.md: the cluster of `npm start`, a key, and a home directory with the page's files.
import { readPage, runAsTyped } from '@backpack/test-cluster/page-commands'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { pino } from 'pino'
import { expect, onTestFinished } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { s3ClientsFolder } from '../../setup/programs.mjs'
import { startEmbedded } from '../../src/embedded/embedded-cluster.js'

const page = 'works-with.md'
const hostOnPage = '127.0.0.1:12002'
/** A block whose first line names a file. */
const fileBlock = /^```(?:js|ini)\n(?:\/\/ |# ~\/)(\S+)\n([^]*?)^```/gm
/** No client may find the account or the settings of whoever runs the tests. */
const foreignVariable = /^((AWS|RCLONE|RESTIC|S3CMD|XDG)_\w+|\w+_proxy)$/i

export class Reader {
  readonly home = temporaryDirectory()
  /** Maps text on the page to its replacement in the test. */
  readonly here = new Map<string, string>()
  readonly #exports: string[] = []

  static async start(): Promise<Reader> {
    const reader = new Reader()
    const { home, here } = reader
    const cluster = await startEmbedded({
      directory: join(home, 'data'),
      host: '127.0.0.1',
      port: 0,
      s3Port: 0,
      storePort: 0,
      capacityBytes: 2 ** 30,
      store: {},
      clusterSecret: undefined,
      log: pino({ level: 'silent' }),
      onFatal: (error) => expect.unreachable(error.message),
    })
    onTestFinished(() => cluster.close())
    reader.#exports.push(`export PLAIN_URL=${cluster.url}`)
    const { host } = new URL(cluster.s3Url)
    here.set(hostOnPage, host)
    const text = fs.readFileSync(join(workspaceRoot, 'docs', page), 'utf8').replaceAll(hostOnPage, host)
    for (const [, name = '', contents = ''] of text.matchAll(fileBlock)) reader.write(name, contents)
    fs.symlinkSync(join(s3ClientsFolder, 'node_modules'), join(home, 'node_modules'))
    fs.cpSync(join(s3ClientsFolder, 'trials'), join(home, 'trials'), { recursive: true })
    for (const name of ['cat.jpg', 'pets/Kätzchen + 100% & co.jpg'])
      reader.write(`pictures/${name}`, randomBytes(20_000))
    reader.write('pictures/empty', '')
    await reader.follow('A key')
    await until(
      async () => (await fetch(`http://${host}/photos/x`)).status === 403,
      'the bucket has its user',
    )
    return reader
  }

  write(name: string, contents: string | Buffer): void {
    const path = join(this.home, name)
    fs.mkdirSync(dirname(path), { recursive: true })
    fs.writeFileSync(path, contents)
  }

  /** Runs the commands of a section. Returns their output. */
  async follow(heading: string, name = page): Promise<string> {
    const commands = readPage(name).get(heading) ?? []
    expect(commands).not.toEqual([])
    let printed = ''
    for (const command of commands) {
      if (command.startsWith('export ')) this.#exports.push(command)
      else printed += await this.type(command)
    }
    return printed
  }

  /** Rejects if the command fails. */
  type(command: string): Promise<string> {
    const unset = Object.keys(process.env).filter((name) => foreignVariable.test(name))
    const before = [
      ...unset.map((name) => `unset ${name}`),
      'export AWS_EC2_METADATA_DISABLED=true',
      ...this.#exports,
    ]
    const env = { HOME: this.home, LC_ALL: 'C.UTF-8' }
    return runAsTyped([...before, command].join('\n'), { root: this.home, here: this.here, env })
  }
}
