// Runs the trials that the arguments name, one after the other. Each begins with an empty bucket.
import { emptyBucket } from './photos.mjs'

for (const trial of process.argv.slice(2)) {
  console.log(`trying: ${trial}`)
  await import(`./${trial}.mjs`)
  await emptyBucket()
  console.log(`passed: ${trial}`)
}
