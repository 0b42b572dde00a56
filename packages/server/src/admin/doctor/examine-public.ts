// Reports what can be read without a secret, and warns where that contradicts what somebody has asked for.
import {
  type ClusterSnapshot,
  type ClusterTree,
  describeAnonymousRights,
  programFor,
  readPrivateUploads,
} from '@backpack/cluster-model'
import { type Finding, showName } from '@backpack/command-line'
import { publicPartOf } from '@backpack/coordinator/internal'
import { parseStartOptions, readStartOptions } from '../../options/start-options.js'

const check = 'public access'

export async function examinePublic(snapshot: ClusterSnapshot, tree: ClusterTree): Promise<Finding[]> {
  const uploads = await readPrivateUploads(tree)
  const started = parseStartOptions(await readStartOptions(tree))
  const findings: Finding[] = []
  for (const bucket of snapshot.buckets.values()) {
    const { name, namespace, publicAccess, publicVariants, requiredMark } = bucket
    const rights = describeAnonymousRights(bucket)
    if (rights.length === 0) continue
    findings.push({
      check,
      state: 'ok',
      says: showName(`Bucket ${name} is public: anybody may ${rights.join(' and ')}`),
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
    const upload = uploads.find((each) => each.namespace === namespace)
    const exposed = upload && publicPartOf(bucket, upload.key)
    if (upload === undefined || exposed === undefined) continue
    const example = `${showName(upload.key)} on ${new Date(upload.uploadedAtMs).toISOString().slice(0, 10)}`
    findings.push({
      check,
      state: 'warn',
      says:
        `Uploads to bucket ${name} have asked for a private ACL, such as ${example}, ` +
        `but anybody can read ${exposed === 'original' ? 'them' : 'their variants'}`,
      remedy:
        `To honour the ACLs of new uploads, end the public access, and run \`${programFor(snapshot)} bucket object-acls ${name}\`. ` +
        'Or keep private files in a private bucket or prefix. If these may be public, ' +
        'let the client send the ACL public-read or none, and this warning ends after 30 days',
    })
  }
  return findings.length > 0 ? findings : [{ check, state: 'ok', says: 'No bucket is public' }]
}
