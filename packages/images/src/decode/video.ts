// Decodes the first frame of an MP4 or QuickTime video with the installed ffmpeg. Only pixels and a few numbers leave it.
import type { FileHandle } from 'node:fs/promises'
import { fromCodePoints, unlessSrgb } from '../colour/colour-space.js'
import type { Limits } from '../limits.js'
import { fromPixels, oversampling } from './pixels.js'
import { refusal, runFfmpeg, writeVideo } from './run-ffmpeg.js'
import type { Decoder, Source } from './source.js'
import { toSrgb } from './to-srgb.js'

interface Probe {
  readonly streams?: readonly {
    readonly width?: number
    readonly height?: number
    readonly sample_aspect_ratio?: string
    readonly color_primaries?: string
    readonly color_transfer?: string
    readonly side_data_list?: readonly { readonly rotation?: number; readonly dv_profile?: number }[]
  }[]
  readonly format?: { readonly duration?: string }
}

const probed =
  'stream=width,height,sample_aspect_ratio,color_primaries,color_transfer:stream_side_data=rotation,dv_profile:format=duration'
/** By ffmpeg's names, the code points of ITU-T H.273 that browsers do not show as sRGB. */
const codePoints: Readonly<Record<string, number>> = {
  bt2020: 9,
  smpte432: 12,
  smpte2084: 16,
  'arib-std-b67': 18,
}

export function videoDecoder(type: string): Decoder {
  return async (original, limits) => {
    const video = await writeVideo(original)
    try {
      return { ...(await probe(type, video, limits)), [Symbol.asyncDispose]: () => video.close() }
    } catch (error) {
      await video.close()
      throw error
    }
  }
}

async function probe(type: string, video: FileHandle, limits: Limits): Promise<Source> {
  const json = await runFfmpeg(
    ['ffprobe', '-select_streams', 'V:0', '-show_entries', probed, '-of', 'json'],
    video,
    limits,
  )
  const { streams: [stream] = [], format } = JSON.parse(json.toString()) as Probe
  if (!stream?.width || !stream.height) throw refusal('This video has no picture, or is incomplete')
  const sideData = stream.side_data_list ?? []
  if (sideData.some(({ dv_profile: profile }) => profile === 5))
    throw refusal(
      'This video is in profile 5 of Dolby Vision, which ffmpeg would give false colours: export it as HDR10 or HLG',
    )
  const [across = 1, down = 1] = (stream.sample_aspect_ratio ?? '').split(':').map(Number)
  const sides = [Math.round(stream.width * (across / down || 1)) || 1, stream.height]
  if (sideData.some(({ rotation = 0 }) => Math.abs(rotation) % 180 === 90)) sides.reverse()
  const [width, height] = sides as [number, number]
  const space = unlessSrgb(
    fromCodePoints({
      primaries: codePoints[stream.color_primaries ?? ''] ?? 1,
      transfer: codePoints[stream.color_transfer ?? ''] ?? 1,
    }),
  )
  return {
    header: { type, width, height, frames: 1, hasAlpha: false, duration: Number(format?.duration) || 0 },
    metadata: {},
    async decode(request) {
      const scale = Math.min(1, request.scale * oversampling)
      const size = {
        width: Math.ceil(width * scale),
        height: Math.ceil(height * scale),
        channels: 3,
      } as const
      const filter = `scale=${size.width}:${size.height}:flags=lanczos+accurate_rnd+full_chroma_int`
      const frame = ['-map', '0:V:0', '-frames:v', '1', '-filter_threads', '1', '-vf', filter]
      const output = ['-threads', '1', '-f', 'rawvideo', '-pix_fmt', space ? 'rgb48le' : 'rgb24', '-']
      const data = await runFfmpeg(['ffmpeg', ...frame, ...output], video, limits)
      if (space === undefined) return fromPixels(data, size)
      const samples = new Uint16Array(new Uint8Array(data).buffer)
      return toSrgb(fromPixels(samples, size), space, size, { ...request, scale: 1 })
    },
  }
}
