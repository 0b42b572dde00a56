// Daemons work together only if their protocol numbers are equal. A release raises the number if its daemons cannot run beside those of
// the release before. See docs/design/formats/migration.md.

export const protocolNumber = 2

/** The number of a daemon that reports none. */
export const unreportedProtocol = 1

/** A request to a store that has a signature or a fence has the number in this header. A plain request needs none. */
export const protocolHeader = 'x-backpack-protocol'

/** `peer` begins the sentence, such as `Store 2`. */
export function describeOtherProtocol(peer: string, number: number): string {
  return `${peer} has protocol ${number}, but this version of Backpack has protocol ${protocolNumber}. Stop all daemons and replicas, install the same version on every machine, and start them again`
}
