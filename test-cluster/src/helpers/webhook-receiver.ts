// A receiver of alerts and heartbeats, which ends with the test.
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'
import { listenOnFreePort } from './listen-on-free-port.js'
import { until } from './until.js'

interface ReceivedAlert {
  readonly text: string
  readonly begun: readonly { readonly code: string }[]
  readonly ended: readonly { readonly code: string }[]
}

export async function webhookReceiver() {
  const received = {
    /** The response to the next requests. */
    status: 200 as number | 'hang',
    response: '',
    bodyLengthMax: Infinity,
    requests: 0,
    /** These two have only what was accepted. */
    alerts: [] as ReceivedAlert[],
    heartbeats: 0,
  }
  const server = createServer((request, response) => {
    const { status } = received
    received.requests++
    if (status === 'hang') return
    text(request).then(
      (body) => {
        if (body.length > received.bodyLengthMax) return void response.writeHead(413).end()
        if (status === 200 && request.method === 'POST')
          received.alerts.push(JSON.parse(body) as ReceivedAlert)
        if (status === 200 && request.method === 'GET') received.heartbeats++
        response.writeHead(status).end(received.response)
      },
      () => undefined,
    )
  })
  const origin = `http://127.0.0.1:${await listenOnFreePort(server)}`
  onTestFinished(() => void server.close().closeAllConnections())
  const lines = () => received.alerts.flatMap((alert) => alert.text.split('\n'))
  return Object.assign(received, {
    alertUrl: `${origin}/secret-topic?tpl=1&m={{.text}}`,
    heartbeatUrl: `${origin}/secret-check`,
    /** Such as `+NODE_DOWN` and `-NODE_DOWN`, for one code. */
    changesOf: (code: string) =>
      received.alerts.flatMap(({ begun, ended }) => [
        ...begun.filter((alarm) => alarm.code === code).map(() => `+${code}`),
        ...ended.filter((alarm) => alarm.code === code).map(() => `-${code}`),
      ]),
    async untilLine(pattern: RegExp): Promise<string> {
      await until(() => lines().some((line) => pattern.test(line)), `an alert matches ${pattern}`)
      return lines().find((line) => pattern.test(line)) ?? ''
    },
  })
}
