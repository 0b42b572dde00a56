// An image process that leaves ffmpeg enough memory only in its first job, and never for an original of two bytes.
let jobs = 0
process.on('message', (/** @type {{ originalBytes: number }} */ { originalBytes }) => {
  process.send?.(
    jobs++ === 0 && originalBytes === 1
      ? { result: { type: 'video/mp4' } }
      : { code: 'IMAGE_TOO_LARGE', message: 'No memory', details: { isOutOfMemory: true } },
  )
})
