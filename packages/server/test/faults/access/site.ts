// One server or two machines with the bucket `photos`, as the owner and the application use them.
import { type BufferedResponse, send } from '@backpack/test-cluster/http-request'
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import type { sharedServers } from '@backpack/test-cluster/shared-servers'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import aws4 from 'aws4'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, onTestFailed } from 'vitest'
import type { Credentials } from '../../start/s3-client.js'

export interface SiteOptions {
  /** With these, the site has two machines. */
  readonly cluster?: ReturnType<typeof sharedServers>
  readonly workers?: number
}

export interface Request {
  readonly method?: string
  readonly path: string
  readonly headers?: Record<string, string>
  readonly body?: Buffer | string
  readonly credentials?: Credentials
}

export interface Outcome {
  readonly isDone: boolean
  /** All that the owner is shown. */
  readonly output: string
}

export const domain = 'photos.test'
export const key: Credentials = { accessKeyId: 'app', secretAccessKey: 'the secret of the app' }
export const keyVariables = { BACKPACK_ACCESS_KEY: key.accessKeyId, BACKPACK_SECRET_KEY: key.secretAccessKey }
/** May use only the bucket `other`. */
export const neighbour: Credentials = { accessKeyId: 'neighbour', secretAccessKey: 'the secret next door' }

const squareOf = (background: string) =>
  sharp({ create: { width: 32, height: 32, channels: 3, background } })
    .png()
    .toBuffer()
/** Photos are black and the watermark is white. */
const [picture, logo] = [await squareOf('black'), await squareOf('white')]

/** The label that Site.newPhoto() has put after the end of the image. */
export function labelOf(photo: Buffer): string {
  return String(photo.subarray(picture.length))
}

/** Each request has a connection of its own, so that it may reach any worker. */
export function sendTo(url: string, { credentials, ...request }: Request): Promise<BufferedResponse> {
  const { host, port } = new URL(url)
  const { method = 'GET', path } = request
  const headers = { ...request.headers }
  const signed = credentials && aws4.sign({ ...request, method, headers, host, service: 's3' }, credentials)
  return send(Number(port), method, path, {
    ...request,
    headers: { ...headers, ...(signed?.headers as object) },
  })
}

export class Site {
  readonly transcript: string[] = []
  machines: TestServer[] = []
  /** What the stores put before the keys of the bucket. */
  storedPrefix = ''
  readonly #random: SeededRandom
  readonly #options: SiteOptions
  readonly #files = temporaryDirectory()
  #photoCount = 0

  constructor(random: SeededRandom, options: SiteOptions) {
    this.#random = random
    this.#options = options
    onTestFailed(() => console.log(this.transcript.join('\n')))
  }

  get anyMachine(): TestServer {
    return this.#random.pick(this.machines)
  }

  async open(): Promise<void> {
    const [config, token] = [join(this.#files, 'images.yaml'), join(this.#files, 'token')]
    writeFileSync(join(this.#files, 'logo.png'), logo)
    writeFileSync(config, 'marks: { logo: { file: logo.png, size: 0.5 } }')
    writeFileSync(token, neighbour.secretAccessKey, { mode: 0o600 })
    const server = await this.#newServer().start()
    const model = readFileSync(join(server.directory, 'cluster.json'), 'utf8')
    this.storedPrefix = `-/b/${/photos\.\.\w+/.exec(model)![0]}/`
    await this.#serve(server, [])
    await server.run('bucket', 'add', 'other')
    await server.run('bucket', 'allow', 'other', neighbour.accessKeyId, '--write', '--token-file', token)
    await server.run('bucket', 'object-acls', 'other')
  }

  /** A server does this at each start, but a member applies the key of its environment only once. */
  async admitKey(): Promise<void> {
    const token = join(this.#files, 'app-token')
    writeFileSync(token, key.secretAccessKey, { mode: 0o600 })
    await this.machines[0]!.run(
      'bucket',
      'allow',
      'photos',
      key.accessKeyId,
      '--write',
      '--token-file',
      token,
    )
  }

  newPhoto(): Buffer {
    return Buffer.concat([picture, Buffer.from(`photo ${++this.#photoCount}`)])
  }

  async command(...words: string[]): Promise<Outcome> {
    const { code, stdout, stderr } = await this.anyMachine.attempt(...words)
    // The owner accepts the questions.
    if (stderr.includes('To go ahead, add --yes.')) return this.command(...words, '--yes')
    if (words.includes('--json')) this.transcript.push(`backpack ${words.join(' ')}\n    ${stdout}${stderr}`)
    return { isDone: code === 0 || code === 3, output: stdout + stderr }
  }

  /** With the key of the application. */
  async request(method: string, path: string, more: Partial<Request> = {}): Promise<Outcome> {
    const { status, body } = await sendTo(this.anyMachine.url, { method, path, credentials: key, ...more })
    const sent = Buffer.isBuffer(more.body) ? labelOf(more.body) : (more.body ?? '')
    const response = status >= 300 || path.startsWith('/-/') ? String(body) : ''
    this.transcript.push(
      `# ${method} ${path} ${JSON.stringify(more.headers ?? {})} ${sent}: ${status} ${response}`,
    )
    return { isDone: status < 300, output: String(body) }
  }

  callConsole(route: string, body: object, query = ''): Promise<Outcome> {
    return this.request('POST', `/-/ui/${route}?bucket=photos${query}`, { body: JSON.stringify(body) })
  }

  /** Accepts the questions of the console. */
  async saveSetting(name: string, body: object, accepted?: string[]): Promise<Outcome> {
    const { isDone, output } = await this.callConsole('setting', { ...body, accepted }, `&name=${name}`)
    const { questions, done = [], warnings = [] } = JSON.parse(output) as Record<string, string[]>
    if (questions === undefined)
      return { isDone, output: [...(accepted ?? []), ...warnings, ...done].join('\n') }
    expect(accepted ?? [], 'The console repeats a question').not.toContain(questions[0])
    return this.saveSetting(name, body, [...(accepted ?? []), ...questions])
  }

  async restart(options: readonly string[]): Promise<Outcome> {
    for (const machine of this.machines) {
      await machine.stop()
      await machine.start(...options)
      await this.#untilServing()
    }
    const output = this.machines.map(({ process }) => process!.stderr).join('')
    this.transcript.push(output)
    return { isDone: true, output }
  }

  /** Replaces all machines. */
  async restore(target: string, options: readonly string[]): Promise<Outcome> {
    for (const machine of this.machines) await machine.stop('SIGKILL')
    const server = this.#newServer()
    const { code, stdout, stderr } = await server.command('restore', target, server.directory)
    // The exit code is 3 if the backup was made during a move.
    expect([0, 3], stderr).toContain(code)
    await this.#serve(await server.start(...options), options)
    return { isDone: true, output: stdout + stderr }
  }

  #newServer(): TestServer {
    return new TestServer({
      transcript: this.transcript,
      env: { ...keyVariables, BACKPACK_BUCKET: 'photos' },
      args: [
        '--reserve-bytes=0',
        '--plain-port=0',
        `--s3-domain=${domain}`,
        `--workers=${this.#options.workers ?? 1}`,
        `--images-config=${join(this.#files, 'images.yaml')}`,
      ],
    })
  }

  async #serve(server: TestServer, options: readonly string[]): Promise<void> {
    const { cluster } = this.#options
    this.machines = [server]
    if (cluster !== undefined) {
      await (await server.migrate(cluster)).start(...options)
      this.machines.push(await (await server.newMember()).start(...options))
    }
    await this.#untilServing()
  }

  async #untilServing(): Promise<void> {
    for (const machine of this.machines) {
      await machine.untilReady()
      const unhealed = async () =>
        (await machine.status()).alarms.filter(({ code }) => /^(COPY_OUTDATED|NODE_)/.test(code))
      if (this.machines.length > 1)
        await expect.poll(unhealed, { interval: 1_000, timeout: 180_000 }).toEqual([])
    }
  }
}
