// The domains under which a host name names a bucket: `photos.s3.example.com` under `s3.example.com`. Pure.

export const s3DomainRule = 'a domain name such as s3.example.com, without a scheme, a port or a wildcard'

/** In lower case, without a port and without a trailing dot. */
export function hostNameOf(host: string): string {
  return host.toLowerCase().replace(/\.?(?::\d*)?$/, '')
}

/** An IP address is none: no name can be put in front of it. */
export function isS3Domain(text: string): boolean {
  return text.length <= 253 && /^(?:[\w-]+\.)*(?!\d+\.?$)[\w-]+\.?$/.test(text)
}
