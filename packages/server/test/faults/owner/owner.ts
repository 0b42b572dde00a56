// The steps of a sequence. Each does what an owner or an accident would do, and tells the reference.
import { codeOf, messageOf } from '@backpack/protocol'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { scanBucket } from '../../../../coordinator/src/client.js'
import { Application } from './application.js'
import { contentOf, versionsIn } from './disk-contents.js'
import { Erasures } from './erasures.js'
import { Move } from './move.js'
import { Reference } from './reference.js'
import { restoreServer, tryDrill } from './restores.js'
import type { Sequence, StepName } from './sequences.js'
import type { Disk, Site } from './site.js'
import { eventually, Violation } from './violation.js'

export const keys = ['a', 'b', 'c', 'd', 'e', 'f']
/** Objects that never change. With them, a loss is too small for the protection against mass deletions. */
const otherKeys = Array.from({ length: 30 }, (_, at) => `other-${at}`)

/** What a step was allowed to destroy. */
export type Permission = 'anything' | 'trash' | void

function pick<Item>(items: readonly Item[], choice: number): Item | undefined {
  return items[choice % items.length]
}

export class Owner implements Record<StepName, (choice: number) => Promise<Permission>> {
  readonly reference = new Reference()
  readonly site: Site
  readonly application: Application
  readonly erasures: Erasures
  /** The real time of the last backup of this server, by target. */
  readonly backedUpAtMs = new Map<string, number>()
  /** Set while the bucket has an origin. */
  moving: Move | undefined
  /** The target of each backup that has finished. */
  readonly #runs: string[] = []
  /** What the clock showed at each upload. */
  readonly #times: string[] = []
  #oldDirectory: string | undefined

  constructor(site: Site) {
    this.site = site
    this.application = new Application(site)
    this.erasures = new Erasures(site, this.reference)
  }

  /** The one with the latest backup comes last. */
  get usedTargets(): string[] {
    return [...new Set(this.#runs.toReversed())].reverse()
  }

  get #present(): Disk[] {
    return this.site.disks.filter((disk) => !this.site.missing.includes(disk))
  }

  /** The disk that has the data directory fails only with its machine. */
  get #fallible(): Disk[] {
    return this.#present.filter(({ place }) => place !== this.site.directory)
  }

  async begin({ copies, shards }: Sequence): Promise<void> {
    const { site } = this
    await site.start({ disks: Array.from({ length: copies }, () => site.newDirectory('disk')) })
    await site.admin('retention', '--keep-deleted', '7d')
    await site.readDisks()
    for (const key of [...otherKeys, ...keys.slice(0, 3)]) await this.#upload(key, false)
    site.transcript.splice(
      -otherKeys.length - 3,
      otherKeys.length,
      `# ${otherKeys.length} other objects are uploaded`,
    )
    if (shards === 1) return
    await this.grow()
    for (const key of ['grown-1', 'grown-2', 'grown-3']) await this.#upload(key, key === 'grown-3')
  }

  /** The version that a read returns, or else its status. */
  async read(key: string): Promise<number | string> {
    const { status, text } = await this.site.send('GET', key)
    return status === 200 ? Number(/\d+/.exec(text)?.[0]) : `status ${status}`
  }

  async put(choice: number) {
    if (!(await this.site.start())) return
    await this.#upload(pick(keys, choice)!, choice % 5 < 2)
    // A new name may go to another shard.
    await this.#upload(`new-${this.reference.keyOf.length}`, choice % 7 === 0)
    this.#times.push(new Date(this.site.realMs + this.site.clockErrorMs).toISOString())
  }

  async delete(choice: number) {
    const key = pick(
      keys.filter((each) => this.reference.live.has(each)),
      choice,
    )
    if (key === undefined || !(await this.site.start())) return
    // The deletion of an object that an accident has destroyed changes nothing.
    const hasEvent = this.application.hasTarget && (await this.site.send('HEAD', key)).status === 200
    const expectEvent = this.application.prepare(key)
    const { status } = await this.site.send('DELETE', key)
    if (hasEvent && status === 204) expectEvent()
    this.#noteChange(`curl -X DELETE $url/photos/${key}`, status, key, undefined)
  }

  async putInFolder(choice: number) {
    if (!(await this.site.start())) return
    await this.#upload(`user/${pick(['a', 'deep/b'], choice)}`, choice % 3 === 0)
    this.#times.push(new Date(this.site.realMs + this.site.clockErrorMs).toISOString())
  }

  async erase(choice: number) {
    await this.erasures.erase(choice % 2 === 0 ? 'user/' : pick(keys, choice >> 1)!)
  }

  /** The server may be running or stopped. */
  async importFiles(choice: number) {
    const { site, reference } = this
    const key = pick(keys, choice)!
    const id = reference.newVersion(key)
    const folder = site.newDirectory('files')
    writeFileSync(`${folder}/${key}`, contentOf(id))
    const expectEvent = this.application.prepare(key, contentOf(id))
    const { code } = await site.admin('import', folder, 'photos', '--wait', '2s')
    if (code === 0) expectEvent()
    this.#noteChange(`# the file ${key} is ${contentOf(id)}`, code === 0 ? 200 : 500, key, id)
  }

  async exportFiles() {
    const { site, reference } = this
    const folder = site.newDirectory('files')
    if ((await site.admin('export', 'photos', folder, '--wait', '2s')).code !== 0 || !(await site.start()))
      return
    for (const key of keys.filter((each) => !reference.uncertain.has(each))) {
      const current = await this.read(key)
      const file = existsSync(`${folder}/${key}`) ? readFileSync(`${folder}/${key}`, 'utf8') : undefined
      if (typeof current === 'number' && file !== contentOf(current))
        throw new Violation(`Export: it has succeeded without version ${current} of ${key}`)
    }
  }

  /** A scan may be refused. One that ends must have each object that a read returns, in that version. */
  async checkScan(): Promise<void> {
    const { site, reference } = this
    if (site.url === undefined) return
    const scanned = new Map<string, string>()
    try {
      for await (const entry of scanBucket({ endpoint: site.url, bucket: 'photos', retryForMs: 0 }))
        if (entry.type === 'object') scanned.set(entry.key, String(await entry.bytes()))
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      return site.note(`# A scan fails: ${messageOf(error)}`)
    }
    for (const key of new Set(reference.keyOf.filter((each) => !reference.uncertain.has(each)))) {
      const current = await this.read(key)
      const wanted = typeof current === 'number' ? contentOf(current) : undefined
      if ((wanted !== undefined || current === 'status 404') && scanned.get(key) !== wanted)
        throw new Violation(
          `Scan: it has ${scanned.get(key) ?? 'nothing'} for ${key}, but a read gets ${current}`,
        )
    }
  }

  /** Sets an origin, or tries to remove the one that is set. */
  async origin(choice: number) {
    const { site, reference } = this
    if (!(await site.start())) return
    if (this.moving !== undefined) {
      if (await this.moving.end(choice)) this.moving = undefined
      return
    }
    const move = new Move({
      site,
      reference,
      read: (key) => this.read(key),
      upload: (key, isMultipart) => this.#upload(key, isMultipart),
      remove: async (key) => {
        const { status } = await site.send('DELETE', key)
        this.#noteChange(`curl -X DELETE $url/photos/${key}`, status, key, undefined)
        return status === 204
      },
    })
    if (await move.begin(keys, choice)) this.moving = move
  }

  /** Sets a target for events, replaces its secret, or tries to remove it. The receiver fails half of the time. */
  async notify(choice: number) {
    const { site, application } = this
    if (!application.hasTarget) await application.subscribe()
    else if (choice % 3 === 0) await application.subscribe('--new-secret')
    else if (choice % 3 === 1)
      application.hasTarget = (await site.admin('bucket', 'notify', 'photos', '--off')).code !== 0
    application.setAway(choice % 2 === 0)
  }

  /** The other disks are mounted again. */
  async unmount(choice: number) {
    const disk = pick(this.#fallible, choice)
    await this.site.mountAll()
    if (disk) await this.site.unmount(disk)
  }

  mount() {
    return this.site.mountAll()
  }

  /** A disk gets a new path, or swaps its path with another. */
  async move(choice: number) {
    const [disk, other] = [pick(this.#fallible, choice), pick(this.#fallible, choice >> 3)]
    if (disk === undefined || other === undefined) return
    const { site } = this
    const to = other === disk ? site.newDirectory('disk') : other.place
    await site.swap(disk.place, to)
    await site.start({ disks: other === disk ? [to] : [] })
    await site.readDisks()
    if (!site.disks.some(({ place, shard }) => place === to && shard === disk.shard))
      throw new Violation('Move: the new path is not recorded')
  }

  async lose(choice: number): Promise<Permission> {
    const disk = pick(this.#fallible, choice)
    if (disk && this.site.missing.length === 0) await this.site.lose(disk)
    return 'anything'
  }

  async snapshot(choice: number): Promise<Permission> {
    const disk = pick(this.#fallible, choice >> 3)
    if (disk) await this.site.snapshotOrRevert(disk)
    return 'anything'
  }

  async rot(choice: number): Promise<Permission> {
    const [disk, id] = [pick(this.#present, choice >> 3), this.reference.live.get(pick(keys, choice)!)]
    if (disk && id !== undefined) await this.site.rot(disk, contentOf(id))
    return 'anything'
  }

  kill() {
    return this.site.stop({ kills: true })
  }

  stop() {
    return this.site.stop()
  }

  clock(choice: number) {
    return this.site.setClock(this.site.clockErrorMs === 0 ? pick([30, 30, -30], choice)! : 0)
  }

  wait(choice: number) {
    return this.site.wait(pick([1, 2, 3, 8, 40], choice)!)
  }

  async backup(choice: number) {
    const { site } = this
    const target = pick(site.currentTargets, choice)!
    const options = choice % 2 === 0 ? [] : ['--split', '--verify-budget', '1mb']
    const { code } = await site.run('backup', site.directory, target, '--wait', '2s', ...options)
    if (code !== 0 && code !== 3) return
    this.backedUpAtMs.set(target, site.realMs)
    this.#runs.push(target)
    if (code !== 0) return
    this.moving?.noteBackup()
    this.erasures.noteBackup(target)
  }

  async forget(choice: number) {
    const { site } = this
    const target = pick(site.currentTargets, choice)!
    if ((await site.run('backup', site.directory, target, '--forget')).code === 0)
      this.backedUpAtMs.delete(target)
  }

  /** The machine is lost with all disks. */
  async restore(choice: number): Promise<Permission> {
    const { site } = this
    const target = this.usedTargets.at(-1) ?? ''
    if (!site.currentTargets.includes(target)) return
    await this.#stopWithWaitingEvent()
    const directory = await restoreServer(site, target, choice)
    site.targets.push(site.newDirectory('backup'), site.newDirectory('backup'))
    await this.#moveTo(directory)
    this.erasures.noteAccident(target)
    return 'anything'
  }

  async drill(choice: number) {
    const { site, application } = this
    const target = this.usedTargets.at(-1)
    if (target !== undefined)
      await tryDrill(site, application, await restoreServer(site, target, choice, '--drill'))
  }

  /** The data directory is lost. The owner picks any disk of each shard. After a refusal, the owner follows its advice or insists. */
  async takeover(choice: number): Promise<Permission> {
    const { site } = this
    await this.#stopWithWaitingEvent()
    await site.mountAll()
    const shards = [...new Set(site.disks.map(({ shard }) => shard))]
    let left = shards.flatMap(
      (id) =>
        pick(
          this.#fallible.filter(({ shard }) => shard === id),
          choice,
        )?.place ?? [],
    )
    if (left.length < shards.length) return
    const { code, stderr } = await site.run('takeover', ...left)
    if (code !== 0) {
      const advised = /Run this instead: backpack takeover (.*)/.exec(stderr)?.[1]?.split(' ')
      if (advised === undefined) return
      const insists = choice % 3 === 0
      if (!insists) left = advised
      const second = await site.run('takeover', ...left, ...(insists ? ['--force'] : []))
      if (second.code !== 0 && insists) return
      if (second.code !== 0) throw new Violation('Takeover: the advised command fails')
    }
    await this.#moveTo(left[0]!)
    return 'anything'
  }

  /** The replaced machine boots, and its cron job runs. */
  async oldServer(choice: number) {
    const { site } = this
    const directory = this.#oldDirectory
    if (directory === undefined) return
    await site.stop()
    await site.start({ directory })
    const target = pick(site.currentTargets, choice)!
    const { code } = await site.run('backup', directory, target, '--wait', '2s')
    if ((code === 0 || code === 3) && !this.#runs.includes(target)) this.#runs.unshift(target)
    await site.stop()
  }

  async grow() {
    const { site } = this
    if (site.disks.length > 3) return
    const copies = site.disks.filter(({ shard }) => shard === site.disks[0]?.shard)
    await site.admin('grow', ...copies.map(() => site.newDirectory('disk')))
    await site.readDisks()
  }

  async addDisk(choice: number) {
    const { site } = this
    if (site.disks.length > 3) return
    await site.admin('disk', 'add', site.newDirectory('disk'), '--shard', pick(site.disks, choice)!.shard)
    await site.readDisks()
  }

  async removeDisk(choice: number): Promise<Permission> {
    const { stderr } = await this.site.admin('disk', 'remove', pick(this.site.disks, choice)!.place)
    await this.site.readDisks()
    if (/Warning: .*trash/.test(stderr)) return 'trash'
  }

  /** Prefers a missing disk. Only for one that is gone for good does the owner add --force. */
  async replace(choice: number): Promise<Permission> {
    const { site } = this
    // Replacing a disk that works takes ten seconds.
    if (site.missing.length === 0 && choice % 5 > 0) return
    const { place } = pick(site.missing, choice) ?? pick(site.disks, choice)!
    const isLost = site.missing.length > 0 && !existsSync(`${place}.unmounted`)
    const args = ['disk', 'replace', place, site.newDirectory('disk')]
    const { code, stderr } = await site.admin(...args)
    if (code !== 0 && isLost) await site.admin(...args, '--force')
    await site.readDisks()
    if (/Warning: .*trash/.test(stderr)) return 'trash'
  }

  /** This command swaps a disk without copying from it. Every third time, the disks are unmounted while it runs. */
  async serverReplace(choice: number): Promise<Permission> {
    const { site } = this
    const unmountsAll = choice % 3 === 0
    if (unmountsAll) for (const disk of this.#fallible) await site.unmount(disk)
    const { id } = pick(site.disks, choice >> 3)!
    const place = site.newDirectory('disk')
    const args = ['server', 'replace', id, place, '--file', site.directory]
    const { code, stderr } = await site.runProgram('backpack-cluster', args)
    // A running server creates the store after the command has ended. Until then, the disk would count as missing.
    if (code === 0 && site.url !== undefined)
      await eventually(() =>
        existsSync(`${place}/store.json`) ? undefined : 'Replacement: the new disk gets no store',
      )
    if (unmountsAll) await site.mountAll()
    await site.readDisks()
    if (/Warning: .*trash/.test(stderr)) return 'trash'
  }

  async retention(choice: number) {
    const days = pick([2, 7, 30], choice)!
    if ((await this.site.admin('retention', '--keep-deleted', `${days}d`, '--yes')).code === 0)
      this.reference.keepDays(days)
  }

  async emptyTrash(choice: number) {
    const threshold = pick([[], ['--min-garbage', '10'], ['--min-garbage', '100']], choice)!
    // It exits with 1 if a disk has not freed its space yet.
    const { stdout } = await this.site.admin('trash', 'empty', 'photos', '--yes', ...threshold)
    if (stdout.includes('Emptied the trash')) this.reference.trash.clear()
  }

  async listTrash() {
    await this.site.admin('trash', 'list', 'photos')
  }

  async compact() {
    await this.site.admin('compact', '--min-garbage', '0')
  }

  rewind(choice: number) {
    return this.#rewind('--to', pick(this.#times, choice) ?? '1h')
  }

  async rewindFromBackup(choice: number) {
    const target = this.usedTargets.at(-1)
    if (target !== undefined)
      await this.#rewind('--to', pick(['now', ...this.#times], choice)!, '--from-backup', target)
  }

  async erased(choice: number) {
    const key = pick(keys, choice)!
    const { site, reference } = this
    const { code } = await site.run('erased', site.directory, `photos/${key}`)
    const left = [...versionsIn(site.disks.map(({ place }) => place))].filter(
      (id) => reference.keyOf[id] === key,
    )
    if (code !== 0 || left.length === 0 || !(await site.start())) return
    const current = await this.read(key)
    const old = left.filter((id) => id !== current)
    if (old.length > 0)
      throw new Violation(`Erasure: \`erased\` has certified ${key}, but version ${old.join()} is on a disk`)
  }

  /** Chooses the earlier versions of lost photos, or deletes them. The server may be running or stopped. */
  async giveUpLost(choice: number) {
    const { site, reference } = this
    // Damage is known only after a read.
    if (await site.start()) for (const key of keys) await this.read(key)
    if (choice % 3 === 0) await site.stop()
    const intact = versionsIn(site.disks.map(({ place }) => place))
    const { stdout } = await site.admin(
      'lost',
      choice % 2 === 0 ? '--earlier' : '--delete',
      '--yes',
      '--json',
    )
    const { photos = [] } = JSON.parse(stdout || '{}') as { photos?: { name: string; outcome: string }[] }
    for (const { name } of photos.filter(({ outcome }) => outcome === 'reverted' || outcome === 'deleted')) {
      const id = reference.live.get(name)
      if (id !== undefined && intact.has(id) && !reference.uncertain.has(name))
        throw new Violation(`Last copy: version ${id} of ${name} is given up, although a disk has it`)
      await site.start()
      const found = await this.read(name)
      reference.change(name, typeof found === 'number' ? found : undefined, site.realMs)
    }
  }

  /** The checks read the output. */
  async status() {
    await this.site.start()
  }

  /** Whatever a rewind changes was asked for. */
  async #rewind(...args: string[]): Promise<void> {
    const { site, reference } = this
    if (!(await site.start())) return
    const all = [...new Set(reference.keyOf)].filter((key) => !otherKeys.includes(key))
    const before = await Promise.all(all.map((key) => this.read(key)))
    await site.admin('rewind', 'photos', ...args, '--yes')
    for (const [at, key] of all.entries()) {
      const after = await this.read(key)
      if (typeof after === 'number' && after !== before[at]) reference.change(key, after, site.realMs)
    }
  }

  /** If there is a target, the loss of this machine then loses an event. */
  async #stopWithWaitingEvent(): Promise<void> {
    const { site, application } = this
    if (application.hasTarget && (await site.start())) {
      application.setAway(true)
      await this.#upload(`new-${this.reference.keyOf.length}`, false)
    }
    await site.stop()
  }

  async #moveTo(directory: string): Promise<void> {
    this.#oldDirectory = this.site.directory
    this.site.directory = directory
    this.site.monitor.forgetAlerts()
    this.backedUpAtMs.clear()
    await this.application.followMove()
    await this.site.readDisks()
  }

  async #upload(key: string, isMultipart: boolean): Promise<void> {
    const id = this.reference.newVersion(key)
    const body = contentOf(id)
    const expectEvent = this.application.prepare(key, body, isMultipart)
    const { status } = await (isMultipart ? this.#uploadInParts(key, body) : this.site.send('PUT', key, body))
    if (status === 200) expectEvent()
    this.#noteChange(
      `curl -X PUT -d '${body}' $url/photos/${key}${isMultipart ? '  # multipart' : ''}`,
      status,
      key,
      id,
    )
  }

  async #uploadInParts(key: string, body: string): Promise<{ status: number }> {
    const { site } = this
    const uploadId = /<UploadId>(\w+)/.exec((await site.send('POST', `${key}?uploads`)).text)?.[1]
    const { etag } = await site.send('PUT', `${key}?partNumber=1&uploadId=${uploadId}`, body)
    const list = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`
    const { status, text } = await site.send('POST', `${key}?uploadId=${uploadId}`, list)
    return { status: text.includes('<Error>') ? Math.max(status, 400) : status }
  }

  #noteChange(command: string, status: number, key: string, id: number | undefined): void {
    const hasSucceeded = status === 200 || status === 204
    this.site.note(hasSucceeded ? command : `${command}  # status ${status}`)
    if (hasSucceeded) this.reference.change(key, id, this.site.realMs)
    else this.reference.uncertain.add(key)
    if (!hasSucceeded && id !== undefined) this.reference.failed.add(id)
  }
}
