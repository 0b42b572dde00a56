// Sends every operation of the AWS SDK to a bucket that does not exist, and prints the status of each.
import * as sdk from '@aws-sdk/client-s3'
import { config } from '../s3.mjs'
import { localAgent } from './photos.mjs'

const s3 = new sdk.S3Client({
  ...config,
  maxAttempts: 1,
  disableHostPrefix: true,
  requestHandler: { httpAgent: localAgent() },
})
// The name is not valid, so CreateBucket does not create it either.
const input = { Bucket: 'no_bucket', Key: 'a', Id: 'a', UploadId: 'a', PartNumber: 1, CopySource: 'a/b' }

for (const [name, Command] of Object.entries(sdk)) {
  const [, operation] = /^([A-Z]\w+)Command$/.exec(name) ?? []
  // That one is signed for another service, S3 Object Lambda.
  if (operation === undefined || operation === 'WriteGetObjectResponse') continue
  const sent = { ...input, PartNumber: operation.startsWith('UploadPart') ? 1 : undefined }
  const { $metadata, message } = await s3.send(new Command(sent)).catch((error) => error)
  console.log(`status of ${operation}: ${$metadata?.httpStatusCode ?? message}`)
}

// Browsers send this one, so the SDK has no command for it.
const form = new FormData()
form.set('key', 'a')
form.set('file', new Blob(['a']))
const { status } = await fetch(`${config.endpoint}/${input.Bucket}`, { method: 'POST', body: form })
console.log(`status of PostObject: ${status}`)
