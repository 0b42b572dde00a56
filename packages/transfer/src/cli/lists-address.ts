import { BlockList, isIP } from 'node:net'

/**
 * Whether a value of NO_PROXY has a network, such as `10.0.0.0/8`, that contains the address of the URL. A host name is not resolved.
 * undici matches the other kinds of entries.
 */
export function listsAddress(noProxy: string, { hostname }: URL): boolean {
  const address = hostname.replace(/^\[|\]$/g, '')
  const version = isIP(address)
  if (version === 0) return false
  const [family, bitsMax] = version === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const)
  const networks = new BlockList()
  for (const entry of noProxy.split(/[,\s]/)) {
    const [, network = '', bits] = /^\[?([\da-f.:]+)\]?\/(\d+)$/i.exec(entry) ?? []
    if (isIP(network) === version && Number(bits) <= bitsMax)
      networks.addSubnet(network, Number(bits), family)
  }
  return networks.check(address, family)
}
