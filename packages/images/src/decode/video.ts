// Decodes the first frame of an MP4 or QuickTime video with the installed ffmpeg. Only pixels and a few numbers leave it.
import { ClusterError } from '@backpack/protocol'
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { open, unlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fromCodePoints, unlessSrgb } from '../colour/colour-space.js'
import type { Limits } from '../limits.js'
import { fromPixels, oversampling } from './pixels.js'
import type { Decoder } from './source.js'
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

/** The container is fixed, so that no playlist is read, and it may not refer to other files. */
const input = [
  ...['-v', 'error', '-threads', '1', '-protocol_whitelist', 'file', '-f', 'mov', '-enable_drefs', '0'],
  ...['-codec_whitelist:v', 'h264,hevc,libdav1d,libaom-av1,vp9,mpeg4,h263,mjpeg,prores'],
]
const inputPath = '/dev/fd/3'
const probed =
  'stream=width,height,sample_aspect_ratio,color_primaries,color_transfer:stream_side_data=rotation,dv_profile:format=duration'
/** By ffmpeg's names, the code points of ITU-T H.273 that browsers do not show as sRGB. */
const codePoints: Readonly<Record<string, number>> = {
  bt2020: 9,
  smpte432: 12,
  smpte2084: 16,
  'arib-std-b67': 18,
}
/** The limits of the image process do not count its children. The status 127 means that the program is missing. */
const launcher = 'ulimit -d "$1"; ulimit -t "$2"; shift 2; exec "$@"'

export function videoDecoder(type: string): Decoder {
  return async (original, limits) => {
    const json = await run(
      ['ffprobe', ...input, '-select_streams', 'V:0', '-show_entries', probed, '-of', 'json', inputPath],
      original,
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
        const output = [
          '-map',
          '0:V:0',
          '-frames:v',
          '1',
          '-vf',
          filter,
          '-threads',
          '1',
          '-f',
          'rawvideo',
          '-pix_fmt',
          space ? 'rgb48le' : 'rgb24',
          '-',
        ]
        const pixelsMax = String(Math.min(limits.originalPixelsMax, 2 ** 31 - 1))
        const data = await run(
          [
            'ffmpeg',
            '-nostdin',
            '-filter_threads',
            '1',
            ...input,
            '-max_pixels',
            pixelsMax,
            '-i',
            inputPath,
            ...output,
          ],
          original,
          limits,
        )
        if (data.length === 0) throw refusal('This video has no frame that can be decoded')
        if (space === undefined) return fromPixels(data, size)
        const samples = new Uint16Array(new Uint8Array(data).buffer)
        return toSrgb(fromPixels(samples, size), space, size, { ...request, scale: 1 })
      },
    }
  }
}

/** Returns the output. The index of a video may be at its end, so the program needs a file. That loses its name before it has content. */
async function run(
  command: readonly string[],
  original: Buffer,
  { memoryBytesMax, workMs }: Limits,
): Promise<Buffer> {
  const path = join(tmpdir(), `backpack-${randomUUID()}`)
  await using file = await open(path, 'wx', 0o600)
  await using reader = await open(path).finally(() => unlink(path))
  await file.writeFile(original)
  const limits = [Math.max(0, memoryBytesMax - process.memoryUsage.rss()) / 1024, workMs / 1000].map((each) =>
    String(Math.ceil(each)),
  )
  const child = spawn('/bin/sh', ['-c', launcher, 'sh', ...limits, ...command], {
    stdio: ['ignore', 'pipe', 'pipe', reader.fd],
  })
  const chunks: Buffer[] = []
  let complaints = ''
  child.stdout?.on('data', (chunk: Buffer) => chunks.push(chunk))
  child.stderr?.on('data', (chunk: Buffer) => (complaints = (complaints + chunk.toString()).slice(-4_096)))
  const [status, signal] = (await once(child, 'close')) as [number | null, string | null]
  if (status === 0) return Buffer.concat(chunks)
  if (/cannot allocate memory|failed to map segment|cannot map zero-fill/i.test(complaints))
    throw new ClusterError('IMAGE_TOO_LARGE', `The video needs more than ${memoryBytesMax} bytes of memory`)
  if (status === 127)
    throw refusal(
      'This is a video, whose poster requires the programs ffmpeg and ffprobe on the server: apt install ffmpeg',
    )
  if (signal !== null)
    throw new ClusterError(
      'IMAGE_FAILED',
      `The poster was not generated: ${command[0]} exited with ${signal}`,
    )
  throw refusal(
    'This video is incomplete or damaged, or its codec is not H.264, HEVC, AV1, VP9, MPEG-4, H.263, Motion JPEG or ProRes',
  )
}

function refusal(message: string): ClusterError {
  return new ClusterError('IMAGE_UNSUPPORTED', message, { quotesNothing: true })
}
