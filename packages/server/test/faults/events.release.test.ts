// No acknowledged change is without its event, although the server is killed and the receiver is away for a fifth of the changes.
import type { ChangeMessage } from '@backpack/protocol'
import { expectExercised } from '@backpack/test-cluster/expect-exercised'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { runCommand, startCommand } from '@backpack/test-cluster/run-command'
import { printedRandom, SeededRandom } from '@backpack/test-cluster/seeded-random'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { EventEmitter, once } from 'node:events'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { EventReceiver } from '../admin/event-receiver.js'

const count = faultCount('changes', { short: 1_000, full: 100_000 })
const kills = faultCount('kills', { short: 3, full: 50 })
const clients = 16
const namesPerClient = Math.ceil(count / clients / 5)
/** Only guards against hangs. */
const patienceMs = 600_000
const removal = 'Delete'

/** The state of a name that a receiver derives from an event. */
interface Heard {
  /** The kind of event and the metadata `change`, such as `Put 17/2` for the second attempt at change 17. */
  readonly mark: string
  /** The ETag and the size. Undefined after a removal. */
  readonly object: string | undefined
}

class Server {
  readonly url: string
  readonly #directory = join(temporaryDirectory(), 'data')
  #command: ReturnType<typeof startCommand> | undefined
  /** Pending while it is down. */
  running: Promise<unknown> = Promise.resolve()

  constructor(port: number) {
    this.url = `http://127.0.0.1:${port}`
  }

  /** The signal is sent before this returns. */
  killAndStart(): Promise<unknown> {
    this.#command?.kill('SIGKILL')
    const start = async () => {
      await this.#command?.ended()
      this.#command = startCommand('backpack', ['start', this.#directory, '--port', new URL(this.url).port])
      await this.#command.printed(/Ctrl-C stops it/)
    }
    return (this.running = start())
  }

  readonly run = (...words: string[]) => runCommand('backpack', [...words, '--file', this.#directory])

  /** The ETag and the size of each key. */
  async list(): Promise<Map<string, string>> {
    const listed = new Map<string, string>()
    for (let marker = '', isTruncated = true; isTruncated;) {
      const page = await (await fetch(`${this.url}/photos?marker=${marker}`)).text()
      for (const [entry, key = ''] of page.matchAll(/<Contents><Key>(.*?)<.*?<\/Contents>/g)) {
        listed.set(
          key,
          `${/<ETag>.*?([\da-f]{32}[-\d]*)/.exec(entry)?.[1]} ${/<Size>(\d+)/.exec(entry)?.[1]}`,
        )
        marker = key
      }
      isTruncated = page.includes('<IsTruncated>true')
    }
    return listed
  }
}

/** Each client changes only its own names, one change at a time, and repeats a request until it succeeds. */
class Clients {
  /** By name, the marks of the acknowledged attempts. */
  readonly histories = new Map<string, string[]>()
  readonly #server: Server
  readonly #progress = new EventEmitter()
  repetitions = 0
  #begun = 0
  #acknowledged = 0
  #isStopped = false

  constructor(server: Server) {
    this.#server = server
    onTestFinished(() => void (this.#isStopped = true))
  }

  /** Resolves right after that acknowledgement, so a kill meets what the server has put off. */
  async reach(changes: number): Promise<void> {
    if (this.#acknowledged < changes) await once(this.#progress, String(changes))
  }

  async work(client: number, random: SeededRandom): Promise<void> {
    const anyName = () => `client-${client}-${random.between(1, namesPerClient)}`
    const exists = (name: string) => (this.histories.get(name)?.at(-1) ?? removal) !== removal
    while (this.#begun < count) {
      const [change, name, source] = [++this.#begun, anyName(), anyName()]
      const body = `${change} ${'x'.repeat(random.between(0, 2_000))}`
      let mark: string
      if (exists(name) && random.chance(0.3)) mark = await this.#delete(name)
      else if (source !== name && exists(source) && random.chance(0.2))
        mark = await this.#copy(change, name, source)
      else if (random.chance(0.1)) mark = await this.#uploadInParts(change, name, body)
      else mark = `Put ${(await this.#send('PUT', name, { body, change })).attempt}`
      this.histories.set(name, [...(this.histories.get(name) ?? []), mark])
      this.#progress.emit(String(++this.#acknowledged))
    }
  }

  async #delete(name: string): Promise<string> {
    await this.#send('DELETE', name)
    return removal
  }

  async #copy(change: number, name: string, source: string): Promise<string> {
    const headers = { 'x-amz-copy-source': `/photos/${source}`, 'x-amz-metadata-directive': 'REPLACE' }
    return `Copy ${(await this.#send('PUT', name, { headers, change })).attempt}`
  }

  async #uploadInParts(change: number, name: string, body: string): Promise<string> {
    const { text, attempt } = await this.#send('POST', `${name}?uploads`, { change })
    const upload = `${name}?uploadId=${/<UploadId>(.*?)</.exec(text)?.[1]}`
    const { etag } = await this.#send('PUT', `${upload}&partNumber=1`, { body })
    const part = `<Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part>`
    await this.#send('POST', upload, { body: `<CompleteMultipartUpload>${part}</CompleteMultipartUpload>` })
    return `CompleteMultipartUpload ${attempt}`
  }

  async #send(
    method: string,
    path: string,
    { change, ...init }: { body?: string; headers?: Record<string, string>; change?: number } = {},
  ) {
    let [attempts, attempt, text, etag] = [0, '', '', '']
    const succeeds = async () => {
      if (this.#isStopped) return true
      await this.#server.running
      attempt = `${change}/${++attempts}`
      const headers = { ...init.headers, ...(change && { 'x-amz-meta-change': attempt }) }
      const response = await fetch(`${this.#server.url}/photos/${path}`, { ...init, method, headers })
      text = await response.text()
      etag = response.headers.get('etag') ?? ''
      if (!response.ok || text.includes('<Error>')) throw new Error(text)
      return true
    }
    await until(succeeds, `${method} ${path} succeeds`, patienceMs)
    if (this.#isStopped) throw new Error('The test has ended')
    this.repetitions += attempts - 1
    return { attempt, text, etag }
  }
}

/** Keeps only what the checks need: by name and sequencer. */
async function startReceiver(server: Server) {
  const heard = new Map<string, Map<string, Heard>>()
  const problems: string[] = []
  const receiver = await EventReceiver.start()
  const { port } = new URL(receiver.url)
  const proxy = await TcpProxy.start(() => Number(port))
  receiver.url = proxy.url
  receiver.statusOf = (body) => {
    const [record] = (JSON.parse(body) as ChangeMessage).Records
    if (record === undefined) return (problems.push(`A notice: ${body}`), 200)
    const { key, sequencer, eTag, size, userMetadata } = record.s3.object
    const mark = [record.eventName.split(':')[1], userMetadata?.['X-Amz-Meta-Change']].join(' ').trim()
    const events = heard.get(key) ?? new Map<string, Heard>()
    if ((events.get(sequencer)?.mark ?? mark) !== mark) problems.push(`${key} has ${sequencer} twice`)
    heard.set(key, events.set(sequencer, { mark, object: eTag && `${eTag} ${size}` }))
    return 200
  }
  await receiver.subscribe(server.run)
  const eventsOf = (name: string) =>
    [...(heard.get(name) ?? [])].sort(([one], [other]) => (one < other ? -1 : 1)).map(([, event]) => event)
  return { receiver, proxy, problems, eventsOf, names: () => [...heard.keys()] }
}

/** A failed attempt may have an event too. It must come before that of the acknowledged attempt, and is left out. */
function lastAttempts(events: readonly Heard[]): string[] {
  const changeOf = (event: Heard | undefined) => event?.mark.split('/')[0]
  return events.filter((event, at) => changeOf(event) !== changeOf(events[at + 1])).map(({ mark }) => mark)
}

test('every acknowledged change has its event, in order, and the events add up to the listing', async () => {
  const startedAtMs = performance.now()
  const note = (text: string) =>
    console.log(`${Math.round((performance.now() - startedAtMs) / 1_000)} s: ${text}`)
  const random = printedRandom('changes')
  const server = new Server(await freePort())
  await server.killAndStart()
  const { receiver, proxy, problems, eventsOf, names } = await startReceiver(server)
  const load = new Clients(server)
  const waiting = async () =>
    (JSON.parse((await server.run('status', '--json')).stdout) as { events: [{ waiting: number }] }).events[0]
      .waiting

  const killRepeatedly = async () => {
    for (let kill = 0; kill < kills; kill++) {
      await load.reach(Math.round(((kill + 0.3 + 0.4 * random.next()) * count) / kills))
      await server.killAndStart()
    }
    note(`${kills} kills are done`)
  }
  const leave = async () => {
    await load.reach(0.4 * count)
    proxy.cut({ refuse: true })
    note(`the receiver leaves after ${receiver.attempts} requests`)
    await load.reach(0.6 * count)
    proxy.accept()
    note(`the receiver returns after ${receiver.attempts} requests`)
  }
  const work = Array.from({ length: clients }, (_, client) =>
    load.work(client, new SeededRandom(random.between(0, 2 ** 32 - 1))),
  )
  await Promise.all([...work, killRepeatedly(), leave()])
  note(`${count} changes are acknowledged, after ${load.repetitions} repeated requests`)
  await expect.poll(waiting, { timeout: patienceMs, interval: 1_000 }).toBe(0)
  note(`the queue is empty after ${receiver.attempts} requests`)

  const listed = await server.list()
  for (const name of new Set([...load.histories.keys(), ...names(), ...listed.keys()])) {
    const events = eventsOf(name)
    const [made, reported] = [load.histories.get(name)?.join(', '), lastAttempts(events).join(', ')]
    if (made !== reported) problems.push(`${name} had ${made}, but its events are ${reported}`)
    const derived = events.at(-1)?.object
    if (derived !== listed.get(name))
      problems.push(`${name} is listed as ${listed.get(name)}, but its last event has ${derived}`)
  }
  expect(problems.slice(0, 20)).toEqual([])
  expect([...load.histories.values()].flat().length).toBe(count)
  expectExercised('requests that a kill interrupted', load.repetitions, kills)
  note(`${load.histories.size} names and ${listed.size} objects are compared`)
})
