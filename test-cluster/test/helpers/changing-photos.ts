// Clients that upload, overwrite, delete and read while faults hit a cluster, and a model of each photo's allowed states.
import type { HttpResponse, HttpRequest } from '../../src/cluster/cluster-client.js'
import type { TestCluster } from '../../src/cluster/test-cluster.js'
import type { SeededRandom } from '../../src/helpers/seeded-random.js'
import { oneCopy } from './acknowledged-uploads.js'
import { atOnce } from './at-once.js'

/** A photo repeats its text. */
type Content = { readonly text: string; readonly sizeBytes: number } | 'deleted'

interface Photo {
  readonly name: string
  readonly shardId: string
  /** All requested changes, in order. */
  readonly contents: Content[]
  /** The index of the last acknowledged change. Later ones may or may not have been applied. */
  acknowledgedAt: number
}

/** Above 1 MiB a photo takes other code paths in coordinators and stores. */
const largeBytes = 1_100_000

export class ChangingPhotos {
  readonly counts = { uploads: 0, overwrites: 0, deletes: 0, reads: 0, refused: 0, broken: 0 }
  readonly problems: string[] = []
  readonly #cluster: TestCluster
  readonly #random: SeededRandom
  /** Without those that a client uses now, so that the changes of a photo have an order. */
  readonly #photos: Photo[] = []
  #number = 0

  constructor(cluster: TestCluster, random: SeededRandom) {
    this.#cluster = cluster
    this.#random = random
  }

  /** Reads do not count. */
  get acknowledged(): number {
    return this.counts.uploads + this.counts.overwrites + this.counts.deletes
  }

  /** Any request, through any coordinator that runs. */
  async step(): Promise<void> {
    const random = this.#random
    const { length } = this.#photos
    // The copies of the latest photos may still be in flight.
    const from = random.chance(0.5) ? 0 : Math.max(0, length - 20)
    const [photo] = random.chance(0.4) ? [] : this.#photos.splice(random.between(from, length - 1), 1)
    if (photo === undefined) return this.#upload()
    if (random.chance(0.25)) await this.#read(photo)
    else await this.#change(photo, random.chance(0.3) ? 'deleted' : this.#newContent())
    this.#photos.push(photo)
  }

  /** Reads every photo from every node of its shard. */
  async checkNodes(): Promise<void> {
    await atOnce(4, this.#photos, async (photo) => {
      for (const id of this.#cluster.nodesOf(photo.shardId)) {
        const response = await this.#cluster.getFrom(id, photo.name)
        this.#check(photo, photo.acknowledgedAt, response, `store ${id}`)
      }
    })
  }

  async #upload(): Promise<void> {
    const content = this.#newContent()
    const name = `photo-${this.#number}`
    const response = await this.#put(name, content, {})
    if (response?.status !== 200) return
    const shardId = String(response.headers['x-backpack-shard'])
    this.#photos.push({ name, shardId, contents: [content], acknowledgedAt: 0 })
    this.counts.uploads++
  }

  async #change(photo: Photo, content: Content): Promise<void> {
    const { name, shardId, contents } = photo
    contents.push(content)
    const response = await (content === 'deleted'
      ? this.#request({ method: 'DELETE', path: `/${shardId}:${name}` })
      : this.#put(name, content, { 'X-Backpack-Shard': shardId }))
    if (response === undefined) return
    if (response.status >= 300) {
      this.problems.push(`${name}: a change got ${response.status} ${response.body.toString()}`)
      return
    }
    photo.acknowledgedAt = contents.length - 1
    this.counts[content === 'deleted' ? 'deletes' : 'overwrites']++
  }

  /** A node that was unreachable may still have an earlier version, so all versions are accepted here. */
  async #read(photo: Photo): Promise<void> {
    const response = await this.#request({ path: `/${photo.shardId}:${photo.name}` })
    if (response === undefined) return
    this.#check(photo, 0, response, 'a coordinator')
    this.counts.reads++
  }

  #check({ name, contents }: Photo, from: number, { status, body }: HttpResponse, who: string): void {
    const allowed = contents.slice(from)
    const fits = (content: Content) =>
      content === 'deleted' ? status === 410 : status === 200 && body.equals(bytesOf(content))
    if (allowed.some(fits)) return
    const given = `${status} ${body.toString('utf8', 0, 40)}`
    this.problems.push(`${name}: ${who} gives ${given}, and none of ${JSON.stringify(allowed)}`)
  }

  #newContent(): Content {
    const sizeBytes = this.#random.chance(0.001) ? largeBytes : this.#random.between(10, 2_000)
    return { text: `${++this.#number} `, sizeBytes }
  }

  #put(name: string, content: Content, given: Record<string, string>): Promise<HttpResponse | undefined> {
    const headers = { ...given, ...(this.#random.chance(0.2) ? oneCopy : {}) }
    return this.#request({ method: 'PUT', path: `/${name}`, body: bytesOf(content), headers })
  }

  /** Undefined if the client must try again. */
  async #request(httpRequest: HttpRequest): Promise<HttpResponse | undefined> {
    const running = [...this.#cluster.coordinators.values()].filter((each) => each.running)
    const response = await this.#cluster
      .request(this.#random.pick(running), httpRequest)
      .catch(() => undefined)
    if (response !== undefined && response.status < 500) return response
    this.counts[response === undefined ? 'broken' : 'refused']++
    return undefined
  }
}

function bytesOf(content: Content): Buffer {
  return content === 'deleted' ? Buffer.alloc(0) : Buffer.alloc(content.sizeBytes, content.text)
}
