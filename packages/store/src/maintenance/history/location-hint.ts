// The text with which a client can read a version again without a search. Only the store that made it interprets it. Pure.
import type { Location } from '../../engine/blob/blob-info.js'

export interface LocationHint extends Location {
  /** The version was current at least until this time, in ms since 1970. It decides whether emptying the trash has covered it. */
  readonly currentUntilMs: number
}

export function formatHint({ volumeId, offsetBytes, lengthBytes }: Location, currentUntilMs: number): string {
  return `${volumeId}.${offsetBytes}.${lengthBytes}.${currentUntilMs}`
}

/** Undefined if the text is no hint. */
export function parseHint(text: string): LocationHint | undefined {
  if (!/^\d{1,10}\.\d{1,12}\.\d{1,12}\.\d{1,15}$/.test(text)) return undefined
  const [volumeId = 0, offsetBytes = 0, lengthBytes = 0, currentUntilMs = 0] = text.split('.').map(Number)
  return { volumeId, offsetBytes, lengthBytes, currentUntilMs }
}
