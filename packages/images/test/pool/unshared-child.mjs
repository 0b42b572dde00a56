// An image process that finishes only the jobs that share no decode.
process.on('message', (/** @type {{ photo?: object }} */ { photo }) => {
  if (photo === undefined) process.send?.({ result: { type: 'image/jpeg' } })
})
