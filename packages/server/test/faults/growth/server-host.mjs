// Runs the built server, counts its work, and decides when its jobs run. Each line of standard input is an order, and gets a line in response.
import { subscribe } from 'node:diagnostics_channel'
import { createInterface } from 'node:readline'
import './meter.mjs'

const built = new URL('../../../../coordinator/dist/', import.meta.url)
const { Coordinator } = await import(`${built.href}index.js`)
const { startBackpack } = await import(`${built.href}server.js`)

/** @type {{ job: import('@backpack/system').PeriodicJob, run: () => Promise<void> }[]} */
let jobs = []
/** These jobs run only on an order. @type {string[]} */
let paused = []
let server

subscribe('backpack:job', (message) => {
  const job = /** @type {import('@backpack/system').PeriodicJob} */ (message)
  const run = job.runNow.bind(job)
  job.runNow = () => (paused.includes(job.status.name) ? Promise.resolve() : run())
  jobs.push({ job, run })
})

// The hourly sweep of parts is due whenever its job runs. startBackpack() has no option for that.
const open = Coordinator.open.bind(Coordinator)
Coordinator.open = (/** @type {{ limits: object }} */ options) =>
  open({ ...options, limits: { ...options.limits, partsSweepEveryMs: 1 } })

for await (const line of createInterface({ input: process.stdin })) {
  const order = JSON.parse(line)
  paused = order.pause ?? paused
  if (order.stop) await server.close()
  if (order.start) server = await startBackpack(order.start)
  jobs = jobs.filter(({ job }) => !job.signal.aborted)
  for (const { job, run } of jobs) if (job.status.name === order.run) await run()
  console.log(JSON.stringify({ url: server?.url, jobs: jobs.map(({ job }) => job.status) }))
}
process.exit()
