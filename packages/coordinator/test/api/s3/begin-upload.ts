import { smallS3 } from './small-s3.js'

export const ownS3 = () => smallS3({ lists: true, nodesPerShard: [1, 1] })

/** Begins a multipart upload. Tests that share a cluster use different keys. */
export async function beginUpload(start: typeof ownS3, key: string) {
  const s3 = await start()
  const [id] = (await s3.ask(`POST /photos/${key}?uploads`, { headers: { 'x-amz-meta-a': 'b' } })).all(
    'UploadId',
  )
  const upload = `/photos/${key}?uploadId=${id}`
  const part = async (number: number, body: Buffer | string, headers = {}) =>
    partXml(
      number,
      (await s3.ask(`PUT ${upload}&partNumber=${number}`, { body, headers, framing: 'unsigned' })).headers[
        'etag'
      ]!,
    )
  const complete = (parts: string, headers = {}) =>
    s3.ask(`POST ${upload}`, { headers, body: `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>` })
  return { ...s3, id, upload, part, complete }
}

export function partXml(number: number, etag: string): string {
  return `<Part><PartNumber>${number}</PartNumber><ETag>${etag}</ETag></Part>`
}
