// Chooses the decoder for an original by its bytes. A decoder is loaded when it is first needed.
import { sniff } from '../../sniff.js'
import { openWithLibvips } from './libvips.js'
import type { Decoder, Source } from './source.js'
import type { ImageLimits } from '../../../../core/index.js'

/** By media type, as sniff() returns it. All other files go to libvips. */
const decoders: Readonly<Record<string, () => Promise<Decoder>>> = {
  'image/jpeg': async () => openWithLibvips,
}

/** Throws what a Decoder throws. */
export async function openSource(original: Buffer, limits: ImageLimits): Promise<Source> {
  const type = await sniff(original)
  const open = (await decoders[type ?? '']?.()) ?? openWithLibvips
  return open(original, limits)
}
