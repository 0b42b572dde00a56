// An image process that never finishes its job.
process.on('message', () => undefined)
