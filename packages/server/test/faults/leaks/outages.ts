// The stages in which a peer is unreachable, hangs or resets its connections.
import { tinyPhoto } from '@backpack/test-cluster/old-server'
import { until } from '@backpack/test-cluster/until'
import type { Stage } from './find-leaks.js'
import { background, causeEvent, type Work } from './requests.js'
import type { Link } from './site.js'

/** With its condition and its event, it needs the tree and the queue. */
const upload = { body: tinyPhoto, headers: { 'If-None-Match': '*' } }

/** They may fail, and what they write must be copied later. */
const requests: Work = async (site, id) => {
  const path = `/notified/outage-${id}`
  await site.request(`PUT ${path}`, { body: tinyPhoto, ...(id % 10 === 0 && upload), status: 'any' })
  for (const line of [`GET ${path}`, `GET /notified?prefix=outage-${id}`, `DELETE ${path}`])
    await site.request(line, { status: 'any' })
}

/** One outage lasts for all repetitions of a round. */
export function outage(link: Link, how: 'refuses' | 'hangs', repetitions: number): Stage {
  return {
    kinds: { [`requests while ${link} ${how}`]: requests },
    repetitions,
    clients: 100,
    async around(site, play) {
      const proxy = site.proxies.get(link)!
      if (how === 'hangs') site.silentLinks.add(link)
      else proxy.cut({ refuse: true })
      await Promise.all([play(), background.jobs(site)])
      site.silentLinks.delete(link)
      proxy.cut()
      await site.untilRecovered()
    },
  }
}

/** The deadlines stay short, so this must be the last stage. */
export function hangingPeers(repetitions: number): Stage {
  const work: Work = (site, id) =>
    Promise.all([
      causeEvent(site, 'notified', `hangs-${id}`).then(() => causeEvent(site, 'notified', `accepts-${id}`)),
      site.request('POST /-/alerts/test', { to: 'plain' }),
      site.request(`GET /moving/hangs-${++site.lastId}`, { status: 'any' }),
    ])
  return {
    kinds: { 'receivers and an origin that hang': work },
    repetitions,
    async around(site, play) {
      site.peers.areAlertsHanging = true
      await site.order(/^server/, 'shortenDeadlines')
      await play()
    },
  }
}

export function reconnections(link: Link, repetitions: number): Stage {
  const reconnect: Work = async (site, id) => {
    const before = site.connections[link]
    site.proxies.get(link)!.cut()
    await site.request(`PUT /notified/reset-${id}`, { ...upload, status: 'any' })
    await until(() => site.connections[link] > before, `the server connects to ${link} again`)
    await site.request(`PUT /notified/connected-${id}`, upload)
  }
  return { kinds: { [`reconnections to ${link}`]: reconnect }, repetitions }
}
