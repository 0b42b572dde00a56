import {
  daemonSignatureHeader,
  fenceHeader,
  protocolHeader,
  protocolNumber,
  unreportedProtocol,
} from '@backpack/protocol'

const ownProtocol = String(protocolNumber)

/** The protocol number of the daemon that has sent a request, if it is not that of this store. Only daemons send signatures and fences. */
export function otherProtocolOf(headerOf: (name: string) => unknown): number | undefined {
  const sent = headerOf(protocolHeader)
  if (sent !== undefined) return sent === ownProtocol ? undefined : Number(sent)
  return (headerOf(daemonSignatureHeader) ?? headerOf(fenceHeader)) === undefined
    ? undefined
    : unreportedProtocol
}
