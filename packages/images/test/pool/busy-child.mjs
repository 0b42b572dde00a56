// An image process that computes for 300 ms of CPU time, reports that, and never finishes its job.
process.on('message', () => {
  while (process.cpuUsage().user < 300_000) for (let count = 0; count < 1e6;) count++
  process.send?.({ kept: [], cause: 'reused' })
})
