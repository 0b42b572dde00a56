// Builds bucket policies for the bucket `photos`.

export const arn = 'arn:aws:s3:::photos'

export function allow(action: unknown, resource: unknown, more: object = {}): object {
  return { Effect: 'Allow', Principal: '*', Action: action, Resource: resource, ...more }
}

export function policyOf(...statements: unknown[]): string {
  return JSON.stringify({ Version: '2012-10-17', Statement: statements })
}

/** What `mc anonymous set download` writes. */
export function downloadPolicy(prefix: string): string {
  const common = { Principal: { AWS: ['*'] }, Sid: '' }
  const condition = prefix === '' ? {} : { Condition: { StringEquals: { 's3:prefix': [prefix] } } }
  return policyOf(
    allow(['s3:GetBucketLocation'], [arn], common),
    allow(['s3:ListBucket'], [arn], { ...common, ...condition }),
    allow(['s3:GetObject'], [`${arn}/${prefix}*`], common),
  )
}
