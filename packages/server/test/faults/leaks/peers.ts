// The servers that the site sends requests to. They close every connection, and the name of an object says how they fail.
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { tinyPhoto } from '@backpack/test-cluster/old-server'
import { hash } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'

export const behaviours = ['accepts', 'refuses', 'resets', 'truncates'] as const

export async function startPeers() {
  const state = {
    /** The names whose events have not been accepted yet. */
    awaitedEvents: new Set<string>(),
    /** While the origin refuses to be listed, its move never ends. */
    isOriginListed: true,
    areAlertsHanging: false,
    /** By the peer and its behaviour. */
    counts: {} as Record<string, number>,
  }
  /** Only the first attempt fails, so that no queue grows. */
  const tried = new Set<string>()
  const turns = { alerts: 0, heartbeat: 0 }

  function respond({ url = '', method }: IncomingMessage, body: string, response: ServerResponse): void {
    response.setHeader('Connection', 'close').setHeader('x-amz-request-id', '1')
    const [, peer] = url.split(/[/?]/)
    const behave = (behaviour: string) => {
      const key = `${peer} ${behaviour}`
      state.counts[key] = (state.counts[key] ?? 0) + 1
      respondAs(behaviour, response)
    }
    if (peer === 'alerts' && state.areAlertsHanging) return behave('hangs')
    if (peer === 'alerts' || peer === 'heartbeat')
      return behave(behaviours[turns[peer]++ % behaviours.length]!)
    if (/^\/old\/?\?/.test(url)) {
      if (!state.isOriginListed && !/max-keys=1\b/.test(url)) return behave('refuses')
      const entry = `<Contents><Key>accepts-0</Key><Size>${tinyPhoto.length}</Size></Contents>`
      return void response.end(
        `<ListBucketResult><IsTruncated>false</IsTruncated>${entry}</ListBucketResult>`,
      )
    }
    if (url.includes('?tagging')) return void response.end('<Tagging><TagSet/></Tagging>')
    const [name = '', wanted = 'accepts'] =
      new RegExp(`(${behaviours.join('|')}|hangs)-\\d+`).exec(url + body) ?? []
    const behaviour = method === 'HEAD' || tried.has(name) ? 'accepts' : wanted
    if (method !== 'HEAD') tried.add(name)
    if (behaviour === 'accepts' || behaviour === 'truncates') state.awaitedEvents.delete(name)
    behave(behaviour)
  }

  const server = createServer((request, response) => {
    text(request).then(
      (body) => respond(request, body, response),
      () => undefined,
    )
  })
  const statsd = createSocket('udp4')
  await once(statsd.bind(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void statsd.close())
  const url = `http://127.0.0.1:${await listenOnFreePort(server)}`
  return Object.assign(state, { url, turns, statsdPort: statsd.address().port })
}

function respondAs(behaviour: string, response: ServerResponse): void {
  if (behaviour === 'hangs') return
  if (behaviour === 'resets') return void response.socket?.resetAndDestroy()
  if (behaviour === 'refuses')
    return void response.writeHead(403).end('<Error><Code>AccessDenied</Code></Error>')
  response.writeHead(200, {
    'Content-Length': tinyPhoto.length,
    'Last-Modified': 'Wed, 01 Jan 2020 00:00:00 GMT',
    ETag: `"${hash('md5', tinyPhoto)}"`,
  })
  response.end(behaviour === 'truncates' ? tinyPhoto.subarray(0, 10) : tinyPhoto)
}
