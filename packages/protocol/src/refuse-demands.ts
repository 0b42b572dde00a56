// The methods of the libraries ignore unknown options, because callers may pass a whole photo as the options of its copy. Pure.
import { ClusterError } from './errors.js'

const demand =
  /^(?:if|acl$|grant|(?:serverSide)?encrypt|sse|objectLock|contentMd5|checksum\w|versionId|expected|mfa$)/i

/** Throws INVALID_OPTIONS if an option asks for a protection or a check that the method does not give. */
export function refuseDemands(
  options: object | undefined,
  supported: readonly string[] = [],
  CodedError: new (
    code: 'INVALID_OPTIONS',
    message: string,
    details: { problems: string[] },
  ) => Error = ClusterError,
): void {
  for (const name in options) {
    if (!demand.test(name) || supported.includes(name) || Reflect.get(options, name) === undefined) continue
    const problem = `${name}: this method does not support it; leave it out, or use the S3 API`
    throw new CodedError('INVALID_OPTIONS', problem, { problems: [problem] })
  }
}
