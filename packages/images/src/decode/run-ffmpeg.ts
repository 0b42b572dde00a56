// Runs ffmpeg or ffprobe on one video, within the limits of the image process.
import { ClusterError, messageOf } from '@backpack/protocol'
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { type FileHandle, open, unlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Limits } from '../limits.js'

/** The container is fixed, so that no playlist is read, and it may not refer to other files. */
const inputOptions = [
  ...[
    '-v',
    'error',
    '-threads',
    '1',
    '-protocol_whitelist',
    'file,subfile',
    '-f',
    'mov',
    '-enable_drefs',
    '0',
  ],
  ...['-codec_whitelist:v', 'h264,hevc,libdav1d,libaom-av1,vp9,mpeg4,h263,mjpeg,prores'],
]
/** `subfile` seeks to the start. On macOS, a program inherits the offset at which the previous one has stopped. */
const inputUrl = 'subfile,,start,0,end,0,,:/dev/fd/3'
/**
 * The limits of the image process do not cover its children. So the shell limits the memory. Its input ends when the image process is
 * killed, for example after `workMs`, and it then kills its own process group.
 */
const launcher = `ulimit -d "$1"; shift; exec 4<&0
{ read -r _; kill -9 0; } <&4 & guard=$!
"$@" </dev/null; status=$?
kill -9 $guard; wait; exit $status`
const missingStatus = 127
/** With less memory, the program may crash while it is loaded, before it can report the cause. */
const loadBytes = 64 * 1024 ** 2
const memoryComplaint =
  /cannot allocate|failed to allocate|out of memory|failed to map segment|cannot map zero-fill/i

/** The index of a video may be at its end, so the programs need a file. That loses its name before it has content. */
export async function writeVideo(original: Buffer): Promise<FileHandle> {
  const path = join(tmpdir(), `backpack-${randomUUID()}`)
  let file: FileHandle | undefined
  try {
    file = await open(path, 'wx+', 0o600)
    await unlink(path)
    await file.writeFile(original)
    return file
  } catch (error) {
    await file?.close()
    const [problem] = messageOf(error).split(',', 1)
    throw new ClusterError(
      'IMAGE_FAILED',
      `A poster needs ${original.length} bytes in the server's temporary folder (${problem}): free space there, or set TMPDIR to a writable folder`,
    )
  }
}

/** Returns the output. Throws IMAGE_UNSUPPORTED, IMAGE_FAILED and IMAGE_TOO_LARGE, which may have the detail `isOutOfMemory`. */
export async function runFfmpeg(
  [tool, ...options]: readonly ['ffmpeg' | 'ffprobe', ...string[]],
  video: FileHandle,
  { memoryBytesMax, originalPixelsMax }: Limits,
): Promise<Buffer> {
  const spareBytes = Math.max(0, memoryBytesMax - process.memoryUsage.rss())
  const input = [
    ...inputOptions,
    '-max_pixels',
    String(Math.min(originalPixelsMax, 2 ** 31 - 1)),
    '-i',
    inputUrl,
  ]
  const child = spawn(
    '/bin/sh',
    ['-c', launcher, 'sh', String(Math.ceil(spareBytes / 1024)), tool, ...input, ...options],
    { stdio: ['pipe', 'pipe', 'pipe', video.fd], detached: true },
  )
  const chunks: Buffer[] = []
  let complaints = ''
  child.stdout?.on('data', (chunk: Buffer) => chunks.push(chunk))
  child.stderr?.on('data', (chunk: Buffer) => (complaints = (complaints + chunk.toString()).slice(-4_096)))
  const [status, signal] = (await once(child, 'close')) as [number | null, string | null]
  const output = Buffer.concat(chunks)
  // ffmpeg skips a frame for which it lacks memory, and may still succeed with a later one.
  const isShort = memoryComplaint.test(complaints)
  if (status === 0 && output.length > 0 && !isShort) return output
  if (isShort || spareBytes < loadBytes)
    throw new ClusterError('IMAGE_TOO_LARGE', `The video needs more than ${memoryBytesMax} bytes of memory`, {
      isOutOfMemory: true,
    })
  if (complaints.includes('exceeds specified max pixel count'))
    throw new ClusterError(
      'IMAGE_TOO_LARGE',
      `A frame of the video has more than ${originalPixelsMax} pixels`,
    )
  if (status === missingStatus)
    throw refusal(
      'This is a video, whose poster requires the programs ffmpeg and ffprobe on the server: apt install ffmpeg',
    )
  // The shell reports a signal as 128 plus its number.
  if (status === null || (status > 128 && status < 160))
    throw new ClusterError(
      'IMAGE_FAILED',
      `The poster was not generated: ${tool} exited with ${signal ?? status}`,
    )
  throw refusal(
    'This video is incomplete or damaged, or its codec is not H.264, HEVC, AV1, VP9, MPEG-4, H.263, Motion JPEG or ProRes',
  )
}

export function refusal(message: string): ClusterError {
  return new ClusterError('IMAGE_UNSUPPORTED', message, { quotesNothing: true })
}
