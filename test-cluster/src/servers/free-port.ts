import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'

// These ports are below those that the system gives to outgoing connections (32768 and up on Linux). So none of those can take
// the port of a server that is down. Each process begins elsewhere, so that two seldom try the same port.
const firstPort = 20_000
const ports = 12_000
const portsBetweenProcesses = 61
let tried = 0

/**
 * A port of 127.0.0.1 on which nobody listens. No other process gets it from here until this one ends. So it may be used later,
 * and again after a server was down.
 */
export async function freePort(): Promise<number> {
  for (let tries = 0; tries < ports; tries++) {
    const port = firstPort + ((process.pid * portsBetweenProcesses + tried++) % ports)
    // In this order: probing a port binds it for a moment, and its owner may be starting a server there.
    if ((await reserve(port)) && (await isFree(port))) return port
  }
  throw new Error(`Somebody listens on each port from ${firstPort} to ${firstPort + ports - 1}`)
}

/** The first of `count` consecutive free ports. */
export async function freePorts(count: number): Promise<number> {
  let first = await freePort()
  for (let found = 1; found < count; found++) {
    const port = await freePort()
    if (port !== first + found) [first, found] = [port, 0]
  }
  return first
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer()
  try {
    await once(server.listen(port, '127.0.0.1'), 'listening')
  } catch {
    return false
  }
  server.close()
  await once(server, 'close')
  return true
}

/** Reserves a port by taking the UDP port of the same number. Nothing else here uses UDP. */
async function reserve(port: number): Promise<boolean> {
  const socket = createSocket('udp4').unref()
  try {
    socket.bind({ port, address: '127.0.0.1', exclusive: true })
    await once(socket, 'listening')
    return true
  } catch {
    socket.close()
    return false
  }
}
