// @module-tag flock
// @module-tag rclone
// @module-tag redis
// @module-tag zookeeper
// The years of a server, with the commands of the manual, on file systems that really fill. Each machine is a directory.
import { readPage, readProcedures, runAsTyped } from '@backpack/test-cluster/page-commands'
import { type RunningCommand, startCommand } from '@backpack/test-cluster/run-command'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { canMount, mountSmallDisk } from '@backpack/test-cluster/small-disk'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { execFile, execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { s3Client } from '../start/s3-client.js'
import { key } from '../start/started.js'

const servers = sharedServers({ redis: 2 })
const sections = new Map([...readProcedures(), ...readPage('appendix/daemons.md')])
const patiently = { timeout: 60_000, interval: 500 }

/** Uploads, reads, lists and deletes without a pause, and mirrors what was acknowledged in a directory. */
class Load {
  readonly mirror = temporaryDirectory()
  readonly failures: string[] = []
  /** The body of the last refused upload, which says why. */
  lastRefusal = ''
  requests = 0
  readonly #client
  readonly #recent = new Map<string, string>()
  #count = 0
  #running: Promise<void> | undefined
  #isWanted = false

  constructor(url: string) {
    this.#client = s3Client(url, key)
    onTestFinished(() => this.stop())
  }

  start(): void {
    this.#isWanted = true
    this.#running = (async () => {
      while (this.#isWanted) {
        await this.#round().catch((error: unknown) => this.failures.push(String(error)))
        await delay(40)
      }
    })()
  }

  async stop(): Promise<void> {
    this.#isWanted = false
    await this.#running
  }

  /** Returns the status. */
  async put(body: string | Buffer, name = `photo-${this.#count++}`): Promise<number> {
    const response = await this.#client.request('PUT', `/photos/${name}`, body)
    const text = await response.text()
    if (response.status === 200) writeFileSync(join(this.mirror, name), body)
    else this.lastRefusal = text
    return response.status
  }

  async #round(): Promise<void> {
    const note = (what: string, actual: unknown, expected: unknown) => {
      this.requests++
      if (actual !== expected) this.failures.push(`${what}: ${String(actual).slice(0, 40)}`)
      return actual === expected
    }
    const [name, body] = [`small-${this.requests % 37}`, `${this.requests}`.repeat(50)]
    if (note('PUT', await this.put(body, name), 200)) this.#recent.set(name, body)
    const [oldest = '', content] = [...this.#recent][0] ?? []
    if (content !== undefined) note('GET', await this.#client.get(`/photos/${oldest}`), content)
    note('LIST', await this.#client.status('GET', '/photos?max-keys=5'), 200)
    if (this.#recent.size < 20) return
    if (!note('DELETE', await this.#client.status('DELETE', `/photos/${oldest}`), 204)) return
    this.#recent.delete(oldest)
    rmSync(join(this.mirror, oldest))
  }
}

test.runIf(canMount())(
  'a server lives from one disk to a cluster, under load, and backs up to one target',
  { timeout: 900_000 },
  async () => {
    const roots = { one: temporaryDirectory(), two: temporaryDirectory() }
    const backup = temporaryDirectory()
    for (const root of Object.values(roots)) {
      for (const folder of ['etc/backpack', 'var/lib', 'mnt'])
        mkdirSync(join(root, folder), { recursive: true })
      symlinkSync(backup, join(root, 'backup'))
    }
    const ports = new Map<string, number>()
    for (const typed of ['10001', '10002', '10003', '12001', '12002']) ports.set(typed, await freePort())
    const url = `http://127.0.0.1:${ports.get('12002')}`
    const env = { BACKPACK_ACCESS_KEY: key.accessKeyId, BACKPACK_SECRET_KEY: key.secretAccessKey }
    const daemons: RunningCommand[] = []
    let machine: keyof typeof roots = 'one'

    function mount(name: string, size: string, folders = ['backpack']): string {
      const { path } = mountSmallDisk(size)
      symlinkSync(path, join(roots.one, 'mnt', name))
      for (const folder of folders) mkdirSync(join(path, folder))
      return path
    }

    async function type(line: string, on = machine): Promise<string> {
      const text = line
        .replace(/ --tls-cert.*/, '')
        .replace(/^scp one:/, `cp ${roots.one}`)
        .replaceAll(/(?<= )\/(?=(?:var|etc|mnt|backup)\/)/g, `${roots[on]}/`)
        .replace('one:2181,two:2181,three:2181', servers.zooKeeper.connectString)
        .replace('one:6379,two:6379', servers.redis.map(({ address }) => address).join())
        .replaceAll(/(?<=--host |\/\/)two\b|0\.0\.0\.0/g, '127.0.0.1')
        .replaceAll(/(?<=[ :])1[02]00\d\b/g, (typed) => String(ports.get(typed)))
      if (!/^backpack[ -](start|serve|coordinator|replicator) /.test(text))
        return runAsTyped(text, { root: roots[on] })
      const [command = '', ...args] = text.split(' ')
      daemons.push(startCommand(command, args, { env }))
      if (command === 'backpack') await daemons.at(-1)!.printed(/Ctrl-C stops it/)
      return ''
    }

    async function follow(heading: string, edit = (line: string) => line, from = 0): Promise<string> {
      let [on, printed] = [machine, '']
      for (const line of sections.get(heading)!.slice(from)) {
        if (line.startsWith('# On ')) on = line.slice(5) as typeof on
        else printed += await type(edit(line), on)
      }
      return printed
    }

    async function stopAll(signal: NodeJS.Signals): Promise<void> {
      for (const daemon of daemons.splice(0).reverse()) {
        daemon.kill(signal)
        await daemon.ended()
      }
    }

    const load = new Load(url)
    const remote = {
      ...{ PATH: process.env['PATH'], HOME: temporaryDirectory(), RCLONE_S3_PROVIDER: 'Other' },
      ...{ RCLONE_S3_ACCESS_KEY_ID: key.accessKeyId, RCLONE_S3_SECRET_ACCESS_KEY: key.secretAccessKey },
    }
    const rcloneCheck = (endpoint = url) =>
      promisify(execFile)('rclone', ['check', load.mirror, ':s3:photos', '--download'], {
        env: { ...remote, RCLONE_S3_ENDPOINT: endpoint },
      })

    /** `allowed` matches the failures of which the manual warns. */
    async function step(name: string, work: () => Promise<unknown>, allowed = /^$/): Promise<void> {
      load.lastRefusal = ''
      load.start()
      await work()
      const before = load.requests
      await until(() => load.requests > before + 20, 'the load goes on')
      await load.stop()
      expect(
        load.failures.splice(0).filter((failure) => !allowed.test(failure)),
        `${name} ${load.lastRefusal}`,
      ).toEqual([])
      await rcloneCheck()
      if (name !== 'migrate') await follow('Backing up a server')
    }

    async function fill(): Promise<void> {
      let status = 200
      while (status === 200) status = await load.put(randomBytes(500_000))
      expect(status).toBe(507)
      await expect
        .poll(() => type('backpack status --file /var/lib/backpack'), patiently)
        .toMatch(/CRITICAL: Disk \S+ is full[^]*backpack grow/)
    }

    async function grow(disks: [string, string], port: string): Promise<void> {
      for (const disk of disks) mount(disk, '100m')
      const places = `/mnt/${disks[0]}/backpack /mnt/${disks[1]}/backpack`
      const growTo = (more: string) =>
        follow('Adding space to a server', (line) => line.replace(/\/mnt\S+ \/mnt\S+/, `${places}${more}`))
      await expect(growTo('')).rejects.toThrow(/would have 2 copies[^]*no machine could take over/)
      const serve = sections.get('Adding a machine to a server')!.find((line) => line.includes(' serve '))!
      await type(serve.replace('lib/backpack', `lib/backpack-${port}`).replace('10001', port), 'two')
      expect(await growTo(` http://two:${port}`)).toMatch(
        /After: .* 3 copies of each photo\. \S+ can take over/,
      )
      await until(async () => (await load.put(randomBytes(500_000))) === 200, 'the new space is used')
    }

    mount('a', '100m')
    await type('backpack start /var/lib/backpack --port 12002 --disk /mnt/a/backpack')
    await step('one disk', () => load.put(randomBytes(5_000_000)))
    const dying = mount('b', '100m')
    await step('a second copy', () => follow('Adding a disk to a server'))
    await step('a replica', () => follow('Adding a machine to a server', undefined, 2))
    for (const [disks, port] of [
      [['c', 'd'], '10002'],
      [['e', 'f'], '10003'],
    ] as const) {
      await step('full', fill, /^PUT: 507$/)
      await step('grow', () => grow([...disks], port), /^PUT: 507$/)
      await step('grown', async () => {
        const status = () => type('backpack status --file /var/lib/backpack')
        await expect.poll(status, patiently).not.toContain('CRITICAL')
      })
    }

    await step(
      'a disk dies',
      async () => {
        execFileSync('umount', ['--lazy', dying])
        await expect.poll(() => follow('Listing the disks'), patiently).toMatch(/b\/backpack +MISSING/)
      },
      /: 503$/,
    )
    mount('new', '200m')
    await step('it is replaced', () => follow('Replacing a failed disk in a server'))
    mount('large', '400m', ['1', '2'])
    await step('a large disk', async () => {
      // Only the oldest disk has the first deletions in its trash.
      await expect(follow('Retiring a disk')).rejects.toThrow('The trash is not copied')
      await follow('Retiring a disk', (line) => `${line} --force`)
    })
    const listed = await follow('Listing the disks')
    expect(listed).toMatch(/^1 +\S+large\/1 +up[^]*^2 +\S+large\/2 +up[^]* 3 copies of each photo/m)
    expect(listed).not.toMatch(/mnt\/[abc]\//)

    await type('backpack repair --watch --file /var/lib/backpack')
    await stopAll('SIGKILL')
    machine = 'two'
    const others = '/var/lib/backpack-10002 /var/lib/backpack-10003'
    await expect(follow('Failing over to a replica')).rejects.toThrow('also has shard 2, 3')
    await follow('Failing over to a replica', (line) => line.replace(/takeover \S+/, `$& ${others}`))
    expect(daemons.at(-1)!.stderr).toContain('1 copy of each photo, in 3 shards')
    await step('takeover', () => load.put(randomBytes(500_000)))

    await type('backpack restore /backup/photos /var/lib/restored')
    await type('backpack start /var/lib/restored --port 12001')
    await rcloneCheck(`http://127.0.0.1:${ports.get('12001')}`)

    await stopAll('SIGTERM')
    const stores = ['', '-10002', '-10003'].map(
      (suffix, at) => `--store /var/lib/backpack${suffix}=http://two:${10_001 + at}`,
    )
    const [, migrate = ''] = sections.get('Migrating to separate daemons')!
    const printed = await type(migrate.replace(/--store .*/, stores.join(' ')))
    for (const [, line = ''] of printed.matchAll(/^ {2}(backpack.*)/gm)) await type(line)
    const isReady = () =>
      fetch(`${url}/-/ready`).then(
        ({ ok }) => ok,
        () => false,
      )
    await until(isReady, 'the cluster is ready')
    await step('migrate', () => load.put(randomBytes(500_000)))
  },
)
