import { allowedBucket, type ConsoleCall } from './call.js'

/** The data URL of a sample picture with the watermark `name`. Undefined if the server has no such mark. */
export async function previewMark(call: ConsoleCall): Promise<string | undefined> {
  allowedBucket(call, 'manage')
  const picture = await (await call.images()).previewMark(call.query.get('name') ?? '', call.request)
  return picture && `data:${picture.contentType};base64,${picture.data.toString('base64')}`
}
