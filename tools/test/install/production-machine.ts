// The machine of docs/server/deployment.md, in a scratch directory. It has stand-ins for what needs root, systemd or the internet.
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { readBlocks } from '@backpack/test-cluster/page-commands'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { runProgram } from '@backpack/test-cluster/servers/run-program'
import { ServerProcess } from '@backpack/test-cluster/servers/server-process'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { webhookReceiver } from '@backpack/test-cluster/webhook-receiver'
import fs from 'node:fs'
import { delimiter, join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { packRelease } from '../../setup/pack-published.mjs'
import { below } from './scratch-image.js'
import { installMsMax } from './user-project.js'

type Receiver = Awaited<ReturnType<typeof webhookReceiver>>

const clone = '/owner/clone'
/** What Debian has, and the disks that the page has its reader mount. */
const directories = [
  ...['/etc/default', '/etc/systemd/system', '/opt', '/usr/local/bin', '/var/lib'],
  ...['/mnt/a', '/mnt/b', '/backup', clone],
]
/** certbot saves its last argument, the hook, for renewals. */
const standIns = `
  apt-get() { :; }
  useradd() { :; }
  mountpoint() { test -d "$1"; }
  systemctl() { echo "$*" >> ~/systemctl.log; }
  certbot() { echo "\${@: -1}" > ~/deploy-hook && sh ~/deploy-hook; }`

export class ProductionMachine {
  readonly receiver: Receiver
  readonly #root = temporaryDirectory()
  readonly #port: number
  readonly #sections = new Map(readBlocks('server/deployment.md'))
  #certificate = ''

  private constructor(receiver: Receiver, port: number) {
    this.receiver = receiver
    this.#port = port
    for (const directory of directories) fs.mkdirSync(this.path(directory), { recursive: true })
    this.#issueCertificate()
  }

  static async create(): Promise<ProductionMachine> {
    return new ProductionMachine(await webhookReceiver(), await freePort())
  }

  get sectionsNotFollowed(): string[] {
    return [...this.#sections].filter(([, blocks]) => blocks.length > 0).map(([heading]) => heading)
  }

  path(onMachine: string): string {
    return join(this.#root, onMachine)
  }

  /** Node is there already. `npm run pack` would build the workspace again while other tests use it, so this only packs. */
  async install(): Promise<void> {
    const [node, pack, ...others] = this.#take('Installing')
    expect([node, pack]).toEqual([expect.stringContaining('apt-get install nodejs'), 'npm run pack'])
    await packRelease(this.path(`${clone}/packed/release`))
    for (const block of others) await this.type(block)
  }

  /** Pastes each block of a section. Returns what they printed. */
  async follow(heading: string): Promise<string> {
    let printed = ''
    for (const block of this.#take(heading)) printed += await this.type(block)
    return printed
  }

  /** Rejects if the commands fail. */
  async type(commands: string): Promise<string> {
    const script = below(this.#root, commands)
      .replaceAll(/(?<=(?:-o|chown -R) )backpack /g, `${process.getuid?.()} `)
      .replaceAll('https://photos.example.com', `https://127.0.0.1:${this.#port}`)
      .replaceAll(/https:\/\/(?:ntfy\.sh|hc-ping\.com)/g, new URL(this.receiver.alertUrl).origin)
    expect(script).not.toMatch(/:\/\/(?!127\.0\.0\.1:)/)
    // Not through HOME, where npm has its registry and its cache.
    const text = `${standIns}\n${script}`.replaceAll(' ~/', ` ${this.path('/owner')}/`)
    const options = { cwd: this.path(clone), env: this.#env(), limitMs: installMsMax }
    const { exitCode, stdout, stderr } = await runProgram('bash', ['--norc', '-c', text], options)
    if (exitCode !== 0) throw new Error(`${commands} ended with ${exitCode}:\n${stdout}${stderr}`)
    return stdout
  }

  /** Does what systemd would do with the installed unit and its settings, but on a free loopback port. */
  async startService(): Promise<ServerProcess> {
    const read = (path: string) => fs.readFileSync(this.path(path), 'utf8')
    expect(read('/owner/systemctl.log')).toBe('enable --now backpack\n')
    const unit = below(this.#root, read('/etc/systemd/system/backpack.service').replace('/usr/bin/env ', ''))
    const defaults = (unit.match(/(?<=^Environment=).*/gm) ?? []).flatMap((line) => line.split(' '))
    const settings = read('/etc/default/backpack').match(/^\w+=.*/gm) ?? []
    const variables: Record<string, string> = {}
    for (const line of [...defaults, ...settings]) {
      const [, name = '', value = ''] = /^(\w+)="?(.*?)"?$/.exec(line) ?? []
      variables[name] = value
    }
    expect(variables).toMatchObject({ BACKPACK_HOST: '0.0.0.0', BACKPACK_PORT: '443' })
    Object.assign(variables, { BACKPACK_HOST: '127.0.0.1', BACKPACK_PORT: String(this.#port) })
    const [program = '', ...args] = (/^ExecStart=(.*)$/m.exec(unit)?.[1] ?? '')
      .replaceAll(/\$\{?(\w+)\}?/g, (_, name: string) => variables[name] ?? '')
      .split(/ +/)
    fs.mkdirSync(this.path('/var/lib/backpack'), { mode: 0o700 })
    const server = new ServerProcess(program, args, {
      cwd: this.#root,
      env: { ...this.#env(), ...variables },
    })
    onTestFinished(() => server.stop())
    await server.printed(/^Ctrl-C stops it/m)
    return server
  }

  /** From then on, curl trusts only the new certificate. */
  async renewCertificate(): Promise<void> {
    this.#issueCertificate()
    await this.type('sh ~/deploy-hook')
  }

  #issueCertificate(): void {
    const { certFile, keyFile } = makeCertificate(temporaryDirectory(), 'site')
    fs.cpSync(certFile, this.path('/etc/letsencrypt/fullchain.pem'))
    fs.cpSync(keyFile, this.path('/etc/letsencrypt/privkey.pem'))
    this.#certificate = certFile
  }

  #take(heading: string): readonly string[] {
    const blocks = this.#sections.get(heading) ?? []
    expect(blocks, heading).not.toEqual([])
    this.#sections.delete(heading)
    return blocks
  }

  #env(): NodeJS.ProcessEnv {
    const inherited = Object.entries(process.env).filter(
      ([name]) =>
        !/^(?:npm_(?!config_registry$)|AWS_|BACKPACK_(?!LIMIT_WARNINGS$)|INIT_CWD|NODE_(?:ENV|PATH))/i.test(
          name,
        ),
    )
    return {
      ...Object.fromEntries(inherited),
      PATH: [this.path('/usr/local/bin'), process.env['PATH']].join(delimiter),
      CURL_CA_BUNDLE: this.#certificate,
      RENEWED_LINEAGE: this.path('/etc/letsencrypt'),
      npm_config_audit: 'false',
      npm_config_prefer_offline: 'true',
    }
  }
}
