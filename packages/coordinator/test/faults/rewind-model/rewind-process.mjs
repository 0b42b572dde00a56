// A rewind in a process of its own, which kills itself after some objects, while the writes of others are in flight. Its argument is
// JSON: the options of Coordinator.open. The options of the rewind follow on its standard input. It prints a line if it ends in time.
import { Coordinator } from '@backpack/coordinator'
import { createInterface } from 'node:readline'

const coordinator = await Coordinator.open(JSON.parse(process.argv[2] ?? ''))
for await (const line of createInterface({ input: process.stdin })) {
  const { doneMax, ...options } = JSON.parse(line)
  await coordinator.bucket('photos').rewind({
    ...options,
    onProgress({ done }) {
      if (done >= doneMax) process.kill(process.pid, 'SIGKILL')
    },
  })
  console.log('ended')
}
await coordinator.close()
