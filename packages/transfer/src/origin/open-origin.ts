import { Secret } from '@backpack/protocol'
import { proxyFor } from '../cli/remote-arguments.js'
import type { SourceOptions } from '../sources/source-options.js'
import { directoryOrigin } from './directory-origin.js'
import type { Origin } from './origin.js'
import { S3Origin } from './s3-origin.js'

export interface OriginAddress {
  /** An absolute directory, or `s3://bucket/folder/`. */
  readonly source: string
  /** It may have `{bucket}` in its host. */
  readonly endpoint?: string | undefined
  readonly region?: string | undefined
  readonly witness?: string | undefined
  /** `excludeHidden` is true by default, also for an export. */
  readonly options?: SourceOptions | undefined
  readonly key?: { readonly id: string; readonly secret: string } | undefined
}

/** Sends no request. */
export async function openOrigin({
  source,
  endpoint = '',
  region = '',
  witness,
  options = {},
  key,
}: OriginAddress): Promise<Origin> {
  const [, bucket, folder = ''] = /^s3:\/\/([^/]+)\/(.*)$/s.exec(source) ?? []
  if (bucket === undefined) return directoryOrigin(source, witness, options)
  const url = new URL(endpoint.replace('{bucket}', bucket))
  const address = {
    endpoint: url,
    region,
    bucket,
    isBucketInHost: endpoint.includes('{bucket}'),
    proxy: await proxyFor(url),
    key: key && { id: key.id, secret: new Secret(key.secret), token: undefined },
  }
  return new S3Origin({ address, folder }, options)
}
