// The marker records how far each volume has been applied to Redis. This file reads it and decides what must be replayed. The
// functions are pure.
import { superblockBytes } from '../volume/superblock.js'
import type { NeedleLocation } from '../volume/needle-location.js'

export const codecField = 'codec'
const markerPattern = /^(\d{1,10}):(\d{1,10}):([0-9a-f]{1,16})$/

/** The volume is applied up to `endBytes`. The last needle before that shows whether it is still the same volume. */
export interface VolumeMarker {
  readonly endBytes: number
  /** 0 if the volume has no needle before `endBytes`. */
  readonly lastOffsetBytes: number
  readonly lastVersion: bigint
}

export interface Marker {
  /** Undefined if the map was never filled, or if the filling stopped during its first step. */
  readonly codec: string | undefined
  readonly volumes: ReadonlyMap<number, VolumeMarker>
  /** False if a field cannot be read. */
  readonly sound: boolean
}

/** 'gaps': replay each volume from the given offset on; 'everything': nothing in Redis can be trusted. */
export type ReplayPlan =
  { readonly kind: 'gaps'; readonly from: Map<number, number> } | { readonly kind: 'everything' }

export function formatVolumeMarker({ endBytes, lastOffsetBytes, lastVersion }: VolumeMarker): string {
  return `${endBytes}:${lastOffsetBytes}:${lastVersion.toString(16)}`
}

export function parseVolumeMarker(text: string): VolumeMarker | undefined {
  const [, endBytes, lastOffsetBytes, lastVersion] = markerPattern.exec(text) ?? []
  if (endBytes === undefined) return undefined
  return {
    endBytes: Number(endBytes),
    lastOffsetBytes: Number(lastOffsetBytes),
    lastVersion: BigInt(`0x${lastVersion}`),
  }
}

/** Reads the marker hash as Redis lists it: field, value, field, value. */
export function parseMarker(fields: readonly string[]): Marker {
  const volumes = new Map<number, VolumeMarker>()
  let codec: string | undefined
  let sound = true
  for (let at = 0; at + 1 < fields.length; at += 2) {
    const field = fields[at] as string
    const value = fields[at + 1] as string
    if (field === codecField) {
      codec = value
      continue
    }
    const marker = /^\d{1,7}$/.test(field) ? parseVolumeMarker(value) : undefined
    if (marker === undefined) sound = false
    else volumes.set(Number(field), marker)
  }
  return { codec, volumes, sound }
}

/** Returns where the last applied needle should be, or undefined if there was none. */
export function lastNeedleOf(volumeId: number, marker: VolumeMarker): NeedleLocation | undefined {
  const { endBytes, lastOffsetBytes } = marker
  if (lastOffsetBytes === 0) return undefined
  return {
    volumeId,
    offsetBytes: lastOffsetBytes,
    lengthBytes: endBytes - lastOffsetBytes,
    tombstone: false,
  }
}

/** `genuine` has the volumes whose last applied needle is where the marker says. */
export function planReplay({
  marker,
  ends,
  genuine,
}: {
  marker: Marker
  ends: ReadonlyMap<number, number>
  genuine: ReadonlySet<number>
}): ReplayPlan {
  if (marker.codec === undefined || !marker.sound) return { kind: 'everything' }
  for (const [volumeId, { endBytes }] of marker.volumes) {
    // Redis is ahead of this volume, or the volume is gone. So some keys point to needles that do not exist.
    if (endBytes > (ends.get(volumeId) ?? 0) || !genuine.has(volumeId)) return { kind: 'everything' }
  }
  const from = new Map<number, number>()
  for (const volumeId of ends.keys())
    from.set(volumeId, marker.volumes.get(volumeId)?.endBytes ?? superblockBytes)
  return { kind: 'gaps', from }
}
