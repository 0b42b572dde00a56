/** Reads `<bucket>/<name>`. Undefined for anything else, such as `<shard>:<name>`: no bucket has a colon, and no shard a slash. */
export function parseBucketAddress(address: string): { bucketName: string; name: string } | undefined {
  const [, bucketName, name = ''] = /^([^:/]+)\/(.*)$/s.exec(address) ?? []
  return bucketName === undefined ? undefined : { bucketName, name }
}
