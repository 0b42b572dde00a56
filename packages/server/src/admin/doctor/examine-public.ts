// Reports what can be read without a secret, and warns where that contradicts what somebody has asked for.
import {
  type ClusterSnapshot,
  type ClusterTree,
  describePublicBucket,
  type NamedBucket,
  objectAclsWords,
  programFor,
  publicRightsOf,
  readIgnoredAcls,
} from '@backpack/cluster-model'
import { type Finding, showName } from '@backpack/command-line'
import { contradictionOf } from '@backpack/coordinator/internal'
import { parseStartOptions, readStartOptions } from '../../options/start-options.js'

const check = 'public access'

export async function examinePublic(snapshot: ClusterSnapshot, tree: ClusterTree): Promise<Finding[]> {
  // A running server has an alarm for a missing watermark.
  const isRunning = snapshot.daemons.some(({ kind }) => kind === 'coordinator')
  const started = isRunning ? undefined : parseStartOptions(await readStartOptions(tree))
  const findings: Finding[] = []
  for (const bucket of snapshot.buckets.values()) {
    const { name, publicAccess, publicVariants, requiredMark } = bucket
    const rights = publicRightsOf(bucket)
    if (rights.length === 0) continue
    findings.push({
      check,
      state: 'ok',
      says: showName(describePublicBucket(name, rights)),
    })
    if (
      started &&
      requiredMark !== undefined &&
      !Object.hasOwn(started.images?.['marks'] ?? {}, requiredMark)
    )
      findings.push({
        check,
        state: 'warn',
        says: showName(
          `The public variants of bucket ${name} fail, because the server has no watermark ${requiredMark}`,
        ),
        remedy: 'Add it under marks in the image configuration, and restart the server',
      })
    if (publicVariants !== undefined && (publicAccess?.listings.length ?? 0) > 0) {
      findings.push({
        check,
        state: 'warn',
        says: `Bucket ${name} keeps its originals private, but anybody can list their names, sizes and checksums`,
        remedy: `Delete its policy: aws s3api delete-bucket-policy --bucket ${name}`,
      })
    }
  }
  if (findings.length === 0) findings.push({ check, state: 'ok', says: 'No bucket is public' })
  return [...findings, ...(await examineIgnoredAcls(snapshot, tree))]
}

async function examineIgnoredAcls(snapshot: ClusterSnapshot, tree: ClusterTree): Promise<Finding[]> {
  const uploads = await readIgnoredAcls(tree)
  return [...snapshot.buckets.values()].flatMap((bucket) =>
    uploads.flatMap(({ namespace, key, acl, uploadedAtMs }): Finding[] => {
      const contradiction = namespace === bucket.namespace ? contradictionOf(bucket, key, acl) : undefined
      if (contradiction === undefined) return []
      const example = `${showName(key)} on ${new Date(uploadedAtMs).toISOString().slice(0, 10)}`
      const says = `Uploads to bucket ${bucket.name} have asked for a ${acl} ACL, such as ${example}, but ${contradiction}`
      return [{ check, state: 'warn', says, remedy: remedyOf(bucket, acl, programFor(snapshot)) }]
    }),
  )
}

function remedyOf(bucket: NamedBucket, acl: 'private' | 'public', program: string): string {
  const honouring =
    bucket.publicVariants === undefined
      ? `To honour the ACLs of new uploads, run \`${program} ${objectAclsWords(bucket)}\`. ` +
        `Then \`${program} acl ${bucket.name}/NAME --${acl}\` corrects an earlier upload. Or keep ${acl} files in a ${acl} bucket or prefix`
      : `A bucket with separate variants cannot have object ACLs, so keep ${acl} files in another bucket`
  return `${honouring}. If the access is right as it is, let the client send no ACL, and this warning ends after 30 days`
}
