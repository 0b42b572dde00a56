// docs/server/deployment.md and docker.md, without a Docker engine or systemd. The lines of the first page and the steps of the Dockerfile
// run in scratch directories. The commands of the unit and of the Compose files run in their results, on loopback.
// @module-tag curl
// @module-tag linux
// @module-tag openssl
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { runProgram } from '@backpack/test-cluster/servers/run-program'
import { ServerProcess } from '@backpack/test-cluster/servers/server-process'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { workspaceRoot } from '../../setup/commands.mjs'
import { ProductionMachine } from './production-machine.js'
import { compilers, programsWithout } from './program-path.js'
import { below, buildImage, type ScratchImage } from './scratch-image.js'
import { photo } from './server-round-trip.js'

interface Compose {
  readonly services: {
    readonly backpack: {
      readonly build: { readonly context: string; readonly dockerfile: string }
      readonly command: string
      readonly environment: Readonly<Record<string, string>>
      readonly secrets: readonly string[]
      readonly ports: readonly string[]
      readonly volumes: readonly string[]
    }
  }
  readonly secrets: Readonly<Record<string, { readonly file: string }>>
}

const folder = join(workspaceRoot, 'docs', 'docker')
const readCompose = (name: string) => parse(fs.readFileSync(join(folder, name), 'utf8')) as Compose
const compose = readCompose('compose.yaml')
const service = compose.services.backpack
const withTls = readCompose('compose.tls.yaml').services.backpack
const unit = fs.readFileSync(join(workspaceRoot, 'docs', 'systemd', 'backpack.service'), 'utf8')
const key: Readonly<Record<string, string>> = { 'access-key': 'app', 'secret-key': 'the-secret-of-this-test' }
const imageBytesMax = 100 * 1024 ** 2

test('the unit may write to every directory of the examples', () => {
  const examples = fs.readFileSync(join(workspaceRoot, 'docs', 'systemd', 'backpack.default'), 'utf8')
  const roots = new Set(examples.match(/(?<=--(?:disk|backup-to) )\/\w+/g))
  expect(/^ReadWritePaths=(.*)$/m.exec(unit)?.[1]?.split(' ')).toEqual([...roots].map((root) => `-${root}`))
})

test('the production page gives a server with a key, two copies, HTTPS, a backup and alerts', async () => {
  const machine = await ProductionMachine.create()
  const { receiver } = machine
  await machine.install()
  for (const heading of ['The admin key', 'The disks', 'The certificate', 'The URLs for alerts'])
    await machine.follow(heading)
  await machine.follow('Starting the server')
  const server = await machine.startService()
  await server.printed(/Backup: Backed up /)
  await expect.poll(() => machine.type('backpack status --check --file /var/lib/backpack')).toBe('')
  const checked = await machine.follow('Checking the server')
  const created = await machine.follow('A key for your application')
  expect(machine.sectionsNotFollowed).toEqual([])
  expect(checked).toMatch(/^Healthy[^]*^Copies +2 copies[^]*^Backups +\S+\/backup\/photos: last backup/m)
  await receiver.untilLine(/TEST/)
  await expect.poll(() => receiver.heartbeats).toBeGreaterThan(0)
  const small = fs.readFileSync(machine.path('/owner/small.jpg'))
  expect(small.subarray(0, 2).toString('hex')).toBe('ffd8')

  const sample = fs.readFileSync(join(workspaceRoot, 'docs', 'sample.jpg'))
  const hasSample = (directory: string) =>
    filesBelow(machine.path(directory)).some(({ name }) => fs.readFileSync(name).includes(sample))
  for (const disk of ['a', 'b'])
    await expect.poll(() => hasSample(`/mnt/${disk}/backpack/volumes`)).toBe(true)
  expect(small.length).toBeLessThan(sample.length)
  expect(fs.readdirSync(machine.path('/backup/photos'))).toContain('backup.json')

  const url = 'https://photos.example.com/photos/sample.jpg'
  const get = (user = '') => {
    const signing = `--aws-sigv4 aws:amz:us-east-1:s3 -u ${user} -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD'`
    return machine.type(`curl -s -o ~/response -w '%{http_code}' ${user && signing} ${url} || true`)
  }
  const app = `app:${/^Secret key: (\S+)/m.exec(created)?.[1]}`
  expect([await get(), await get('admin:wrong'), await get(app)]).toEqual(['403', '403', '200'])
  await machine.renewCertificate()
  await expect.poll(() => get(app)).toBe('200')

  fs.renameSync(machine.path('/mnt/b'), machine.path('/mnt/failed'))
  await receiver.untilLine(/WARNING: Disk \S+\/mnt\/b\/backpack is unreachable/)
  expect(await get(app)).toBe('200')
})

// One test, because the build takes longer than everything else.
test('the image builds without a compiler, and serves as the Compose files and the unit start it', async () => {
  const image = await build()
  const { base, root, config } = image
  expect(base).toBe('node:26-slim')
  expect(config['USER']).toBe('1000:1000')
  expect(service.volumes).toEqual([`data:${config['VOLUME']}`])
  for (const published of [...service.ports, ...withTls.ports])
    expect(published.split(':').at(-1)).toBe(config['EXPOSE'])
  const files = filesBelow(join(root, 'opt'))
  expect(files.filter(({ mode }) => (mode & 0o004) === 0)).toEqual([])
  expect(
    files.filter(({ name }) => /node_modules\/(?:typescript|tsup)\/|package\/packages\/\w+\/src/.test(name)),
  ).toEqual([])
  const imageBytes = files.reduce((sum, { size }) => sum + size, 0)
  console.log(`The image adds ${Math.round(imageBytes / 1024 ** 2)} MiB to ${base}.`)
  expect(imageBytes).toBeLessThan(imageBytesMax)

  const container = new Container(image, await freePort())
  await tryCompose(container)
  await tryComposeWithTls(container)
  // The Compose file makes all but the volume and /tmp read-only.
  expect(filesBelow(join(root, 'opt'))).toEqual(files)
  expect(fs.readdirSync(root).sort()).toEqual(['backup', 'data', 'opt', 'run', 'tls'])
  await tryUnit(container)
})

async function build(): Promise<ScratchImage> {
  const scratch = temporaryDirectory()
  const path = programsWithout(compilers)
  // npm still finds its registry and its cache.
  const inherited = Object.entries(process.env).filter(
    ([name]) =>
      !/^(?:npm_(?!config_registry$)|BACKPACK_(?!LIMIT_WARNINGS$)|INIT_CWD|NODE_(?:ENV|PATH))/i.test(name),
  )
  const context = join(folder, service.build.context)
  const env = { ...Object.fromEntries(inherited), PATH: path, TMPDIR: scratch }
  // The mask of `docker build`.
  const mask = process.umask(0o022)
  onTestFinished(() => void process.umask(mask))
  return buildImage({ dockerfile: join(context, service.build.dockerfile), context, scratch, env })
}

async function tryCompose(container: Container): Promise<void> {
  const command = JSON.parse(container.image.config['CMD'] ?? '') as string[]
  expect(wordsOf(service.command, '')).toEqual(command)
  expect(await container.isHealthy()).toBe(false)
  // The base image has no fonts, and an SVG with text needs them.
  expect(container.image.packages).toEqual(expect.arrayContaining(['fontconfig', 'fonts-dejavu-core']))

  for (const name of service.secrets) {
    // The unit uses the same files.
    expect(unit).toContain(`_FILE=${compose.secrets[name]?.file}`)
    container.write(`/run/secrets/${name}`, `${key[name]}\n`)
  }
  const server = await container.start([...container.entrypoint, ...command], service.environment)
  await expect.poll(() => container.isHealthy()).toBe(true)
  expect(await container.request('http', '/photos/fish.jpg', '-T', photo)).toMatch(/^200 /)
  expect((await fetch(`http://127.0.0.1:${container.port}/photos/fish.jpg`)).status).toBe(403)
  const buckets = await container.run(['backpack-cluster', 'bucket', 'show', 'photos'], service.environment)
  expect([buckets.exitCode, buckets.stdout]).toEqual([0, expect.stringContaining('photos')])
  await stopCleanly(server)
}

async function tryComposeWithTls(container: Container): Promise<void> {
  expect(withTls.volumes).toEqual(['/etc/backpack/tls:/tls:ro'])
  container.writeCertificate('/tls')
  expect(readCompose('compose.backup.yaml').services.backpack.volumes).toEqual(['/backup:/backup'])
  const target = join(container.image.root, 'backup', 'photos')
  fs.mkdirSync(target, { recursive: true })
  const server = await container.start(
    [...container.entrypoint, ...wordsOf(withTls.command, '--backup-to /backup/photos')],
    service.environment,
  )
  await expect.poll(() => container.isHealthy()).toBe(true)
  expect(await container.request('https', '/photos/fish.jpg?fm=webp&w=100')).toBe('200 image/webp')
  // A server makes up for the missed night when it starts.
  await expect.poll(() => fs.readdirSync(target)).toContain('backup.json')
  await server.stop()
}

function wordsOf(command: string, options: string): string[] {
  return command
    .replace(/\$\{BACKPACK_OPTIONS:-\}/, options)
    .trim()
    .split(' ')
}

/** With the lines of backpack.default for HTTPS and for two disks. */
async function tryUnit(container: Container): Promise<void> {
  const { root } = container.image
  const examples = fs.readFileSync(join(workspaceRoot, 'docs', 'systemd', 'backpack.default'), 'utf8')
  const options = examples.match(/(?<=^#BACKPACK_OPTIONS=")--(?:tls-cert|disk) [^"]*/gm) ?? []
  const pairs = (unit.match(/(?<=^Environment=).*/gm) ?? []).join(' ').split(' ')
  const variables = Object.fromEntries(pairs.map((pair) => pair.split('=') as [string, string]))
  variables['BACKPACK_OPTIONS'] = options.join(' ')
  for (const [name, value] of Object.entries(key)) container.write(`/etc/backpack/${name}`, `${value}\n`)
  container.writeCertificate('/etc/backpack/tls')
  const disks = options.join(' ').match(/\/mnt\/\S+/g) ?? []
  expect(disks).toHaveLength(2)
  for (const disk of disks) fs.mkdirSync(join(root, disk), { recursive: true })
  fs.mkdirSync(join(root, 'opt/backpack/node_modules'))
  fs.symlinkSync('../bin', join(root, 'opt/backpack/node_modules/.bin'))

  const [, start = ''] = /^ExecStart=\/usr\/bin\/env (.*)$/m.exec(unit) ?? []
  const command = start.replaceAll(/\$\{?(\w+)\}?/g, (_, name: string) => variables[name] ?? '')
  const server = await container.start(command.split(' '), variables)
  expect(server.stderr).toContain('2 copies')
  expect(await container.request('https', '/photos/fish.jpg', '-T', photo)).toMatch(/^200 /)
  container.writeCertificate('/etc/backpack/tls')
  const [, reload = ''] = /^ExecReload=(.*)$/m.exec(unit) ?? []
  expect((await runProgram('sh', ['-c', reload], { env: { MAINPID: String(server.pid) } })).exitCode).toBe(0)
  await expect.poll(() => container.request('https', '/photos/fish.jpg')).toMatch(/^200 /)
  await stopCleanly(server)
}

async function stopCleanly(server: ServerProcess): Promise<void> {
  await server.stop()
  // The log is on standard output. Health checks must not fill it.
  expect({ exitCode: server.exitCode, log: server.stdout }).toEqual({ exitCode: 0, log: '' })
}

function filesBelow(directory: string) {
  return fs.readdirSync(directory, { recursive: true, withFileTypes: true }).flatMap((entry) => {
    // Node also follows the link by which npm has installed the package.
    if (!entry.isFile() || fs.realpathSync(entry.parentPath) !== entry.parentPath) return []
    const name = join(entry.parentPath, entry.name)
    const { size, mode, mtimeMs } = fs.statSync(name)
    return [{ name, size, mode, mtimeMs }]
  })
}

/** Runs commands with the paths of the image, and with a free loopback port in place of the exposed one. */
class Container {
  readonly image: ScratchImage
  readonly port: number
  readonly entrypoint: readonly string[]
  #trusted: readonly string[] = []

  constructor(image: ScratchImage, port: number) {
    this.image = image
    this.port = port
    this.entrypoint = JSON.parse(image.config['ENTRYPOINT'] ?? '') as string[]
  }

  run(command: readonly string[], variables: Readonly<Record<string, string>> = {}) {
    return runProgram(...this.#invocation(command, variables))
  }

  async start(
    command: readonly string[],
    variables: Readonly<Record<string, string>>,
  ): Promise<ServerProcess> {
    const server = new ServerProcess(...this.#invocation(command, variables))
    onTestFinished(() => server.stop())
    await server.printed(/^Ctrl-C stops it/m)
    return server
  }

  async isHealthy(): Promise<boolean> {
    const [, command = ''] = / CMD (.*)/.exec(this.image.config['HEALTHCHECK'] ?? '') ?? []
    const { exitCode, stdout } = await this.run(JSON.parse(command) as string[])
    expect(stdout).toMatch(/^\/-\/ready: /)
    return exitCode === 0
  }

  /** Sends a request that is signed with the key. Returns its status and content type. */
  async request(scheme: string, target: string, ...args: readonly string[]): Promise<string> {
    const signing = ['--aws-sigv4', 'aws:amz:us-east-1:s3', '--user', Object.values(key).join(':')]
    const output = ['--silent', '--output', '/dev/null', '--write-out', '%{http_code} %{content_type}']
    const options = [
      ...signing,
      '--header',
      'x-amz-content-sha256: UNSIGNED-PAYLOAD',
      ...output,
      ...this.#trusted,
    ]
    return (await runProgram('curl', [...options, ...args, `${scheme}://127.0.0.1:${this.port}${target}`]))
      .stdout
  }

  write(path: string, contents: string | Buffer): void {
    const file = join(this.image.root, path)
    fs.mkdirSync(dirname(file), { recursive: true })
    fs.writeFileSync(file, contents)
  }

  /** From then on, request() trusts only the new certificate. */
  writeCertificate(directory: string): void {
    const { certFile, keyFile } = makeCertificate(temporaryDirectory(), 'site')
    this.write(`${directory}/privkey.pem`, fs.readFileSync(keyFile))
    this.write(`${directory}/fullchain.pem`, fs.readFileSync(certFile))
    this.#trusted = ['--cacert', certFile]
  }

  #invocation(command: readonly string[], variables: Readonly<Record<string, string>>) {
    const { root, env, config } = this.image
    const replacements = new Map([
      [config['EXPOSE'], String(this.port)],
      ['0.0.0.0', '127.0.0.1'],
    ])
    const [program = '', ...args] = command.map((word) => replacements.get(word) ?? below(root, word))
    const own = Object.entries(variables).map(([name, value]) => [name, below(root, value)] as const)
    return [program, args, { cwd: root, env: { ...env, ...Object.fromEntries(own) } }] as const
  }
}
