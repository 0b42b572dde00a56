// An application that receives events. It checks every signature as the Standard Webhooks specification describes it.
import { once } from 'node:events'
import { createHmac } from 'node:crypto'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import type { ChangeMessage, NoticeMessage } from '@backpack/protocol'
import { expect, onTestFinished } from 'vitest'

type Run = (...words: string[]) => Promise<{ code: number | null; stdout: string; stderr: string }>

export class EventReceiver {
  /** Those that it has accepted, with repetitions. */
  readonly messages: (ChangeMessage | NoticeMessage)[] = []
  /** The latest request. */
  last: { body: string; headers: IncomingHttpHeaders } | undefined
  secret = ''
  url = ''
  attempts = 0
  headers: Record<string, string> = { location: '/elsewhere' }
  /** Runs before each response. */
  work: () => Promise<unknown> = () => Promise.resolve()
  /** The status of the response. Undefined: there is none. */
  statusOf: (body: string) => number | undefined = () => 204

  static async start(): Promise<EventReceiver> {
    const receiver = new EventReceiver()
    const server = createServer((request, response) => {
      const respond = async (body: string) => {
        receiver.attempts++
        receiver.last = { body, headers: request.headers }
        await receiver.work()
        const {
          'webhook-id': id,
          'webhook-timestamp': time,
          'webhook-signature': signature,
        } = request.headers
        const key = Buffer.from(receiver.secret.replace('whsec_', ''), 'base64')
        const expected = createHmac('sha256', key).update([id, time, body].join('.')).digest('base64')
        const status = signature === `v1,${expected}` ? receiver.statusOf(body) : 401
        if (status === 204) receiver.messages.push(JSON.parse(body) as ChangeMessage)
        if (status !== undefined) response.writeHead(status, receiver.headers).end()
      }
      text(request).then(respond, () => undefined)
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void server.close().closeAllConnections())
    receiver.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/private-path`
    return receiver
  }

  /** Makes itself the target of the bucket `photos`. */
  async subscribe(run: Run, ...options: string[]): Promise<void> {
    const { code, stdout, stderr } = await run('bucket', 'notify', 'photos', this.url, ...options, '--json')
    expect(code, stderr).toBe(0)
    this.secret = (JSON.parse(stdout) as { secret: string }).secret
  }

  /** Each change once, in the order of the sequencers. */
  get records() {
    const records = this.messages.flatMap(({ Records }) => [...Records])
    const bySequencer = new Map(records.map((each) => [each.s3.object.sequencer + each.s3.object.key, each]))
    return [...bySequencer.keys()].sort().map((sequencer) => bySequencer.get(sequencer)!)
  }

  /** Such as `Put cat.jpg`. */
  get changes(): string[] {
    return this.records.map(({ eventName, s3 }) => `${eventName.split(':').at(-1)} ${s3.object.key}`)
  }

  get notices(): string[] {
    return this.messages.flatMap((message) => ('Event' in message ? message.Event : []))
  }
}
