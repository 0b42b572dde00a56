// After a takeover, the new server listens where the old one expects its replica, and tells it there that it was replaced. The two share
// no cluster secret, but both know the id of the old server. See docs/design/formats/model-copy.md.
import { createHmac, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { createServer, type Server } from 'node:http'
import { isIP } from 'node:net'
import { join } from 'node:path'
import type { ServerNode } from '@backpack/cluster-model'
import { messageOf } from '@backpack/protocol'
import type { ModelVersion } from '@backpack/store-client'
import { anySignal, ifMissing, parseJson, replacePrivateFile } from '@backpack/system'
import * as z from 'zod'
import { dataFiles } from '../directory/data-directory.js'

const route = '/-/successor'
const requestPattern = /^\/-\/successor\?challenge=([\da-f]{32})$/
const requestMsMax = 5_000
const connectionsMax = 256

const fileSchema = z.object({ format: z.literal(1), urls: z.array(z.url()) })
const responseSchema = z.object({ proofs: z.array(z.string()) })

type History = Pick<ModelVersion, 'history'>

export async function writeFormerAddresses(directory: string, urls: readonly string[]): Promise<void> {
  if (urls.length === 0) return
  await replacePrivateFile(join(directory, dataFiles.successor), `${JSON.stringify({ format: 1, urls })}\n`)
}

/** The URL of a replica at which a server responds that has replaced this one. Undefined if there is none, or none responds in time. */
export async function findSuccessor(
  nodes: Iterable<ServerNode>,
  { history }: History,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const ask = async ({ url }: ServerNode) => {
    const challenge = randomBytes(16).toString('hex')
    // The first fetch() of a process can miss that its connection was closed at once. Unlike AbortSignal.timeout(), this timer then keeps
    // a starting process alive.
    const late = new AbortController()
    const timer = setTimeout(() => late.abort(), requestMsMax)
    const timeout = late.signal
    const options = { redirect: 'error', signal: signal ? anySignal([signal, timeout]) : timeout } as const
    const body = await fetch(new URL(`${route}?challenge=${challenge}`, url), options)
      .then((response) => response.json())
      .catch(() => undefined)
    clearTimeout(timer)
    const { proofs = [] } = responseSchema.safeParse(body).data ?? {}
    return proofs.includes(proofOf(history.at(-1) ?? '', challenge)) ? url : undefined
  }
  const replicas = [...nodes].filter(({ localDirectory }) => localDirectory === undefined)
  return (await Promise.all(replicas.map(ask))).find((url) => url !== undefined)
}

export interface SuccessorPorts {
  readonly warnings: readonly string[]
  readonly close: () => Promise<void>
}

/** Does nothing unless the directory has taken over from a replica. `nodes` are the server's own, which keep their addresses. */
export async function listenAsSuccessor(
  directory: string,
  { history, nodes }: History & { readonly nodes: readonly ServerNode[] },
): Promise<SuccessorPorts> {
  const file = join(directory, dataFiles.successor)
  const text = await readFile(file, 'utf8').catch(ifMissing)
  const urls = text === undefined ? [] : fileSchema.safeParse(parseJson(text)).data?.urls
  const consequence = 'A returning old server cannot learn that it was replaced'
  const warnings = urls === undefined ? [`${file} is damaged. ${consequence}`] : []
  const servers: Server[] = []
  for (const url of (urls ?? []).filter((each) => !nodes.some((node) => node.url === each))) {
    await listenAt(new URL(url), history.slice(0, -1)).then(
      (server) => servers.push(server),
      (error: unknown) =>
        warnings.push(
          `The server cannot listen at ${url}: ${messageOf(error)}. ${consequence}. If it is gone for good, remove ${file}`,
        ),
    )
  }
  const close = async () => {
    const closed = servers.map((server) => once(server.close(), 'close'))
    for (const server of servers) server.closeAllConnections()
    await Promise.all(closed)
  }
  return { warnings, close }
}

async function listenAt({ hostname, port }: URL, replacedIds: readonly string[]): Promise<Server> {
  const server = createServer((request, response) => {
    const challenge = requestPattern.exec(request.url ?? '')?.[1]
    // To everything else the replica must look unreachable.
    if (challenge === undefined) return void request.socket.destroy()
    response.writeHead(200, { 'Content-Type': 'application/json', Connection: 'close' })
    response.end(JSON.stringify({ proofs: replacedIds.map((id) => proofOf(id, challenge)) }))
  })
  server.maxConnections = connectionsMax
  server.setTimeout(requestMsMax)
  const listen = (host: string | undefined) =>
    once(server.listen({ host, port: Number(port || 80) }), 'listening')
  // A machine may resolve its own name to a loopback address, and a container does not have the address of its host.
  const host = hostname.replace(/^\[|\]$/g, '')
  await listen(isIP(host) !== 0 || host === 'localhost' ? host : undefined).catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EADDRNOTAVAIL') throw error
      return listen(undefined)
    },
  )
  // A failure to accept one connection must not end the server.
  return server.on('error', () => undefined)
}

function proofOf(serverId: string, challenge: string): string {
  return createHmac('sha256', serverId).update(`backpack-successor-1\n${challenge}`).digest('hex')
}
