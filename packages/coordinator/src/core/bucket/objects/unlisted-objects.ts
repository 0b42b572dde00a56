// If `u/1` is an object, MinIO stores and serves `u/1/thumb.jpg`, but omits it from every listing. See docs/minio-limits.md in its source.
import type { BucketOrigin } from '@backpack/cluster-model'
import { findName } from '../../consistency/find-name.js'
import { type BucketScope, storedNameOf } from './bucket-scope.js'

/** Bounds the lookups that one request for a missing name causes. */
const parentsMax = 8

export const unlistedCaveat =
  'Only what the origin lists can be verified. MinIO does not list an object below another object, such as u/1/thumb.jpg beside u/1. If your application has such keys, request each of them from Backpack while the origin is set'

/** A proxy can hide which service it is, so only Amazon is known to list everything. */
export function mayOmitObjects({ endpoint }: BucketOrigin): boolean {
  return endpoint !== undefined && !/\.amazonaws\.com\/?$/.test(endpoint)
}

/** The nearest folders of a name, without their last slash. */
export function foldersOf(name: string): string[] {
  return [...name.matchAll(/(?<=.)\/(?=.)/gs)].slice(-parentsMax).map(({ index }) => name.slice(0, index))
}

/** Whether the bucket has or had an object that is named like one of the folders of this name. */
export async function isBelowObject(scope: BucketScope, name: string): Promise<boolean> {
  const lookups = await Promise.all(
    foldersOf(name).map((folder) => findName(scope, storedNameOf(scope, folder))),
  )
  return lookups.some(({ newest }) => newest !== undefined)
}

/** The function takes the names of a listing in order, and returns the earlier object that a name is below. */
export function parentFinder(): (name: string) => string | undefined {
  let prefixes: string[] = []
  return (name) => {
    prefixes = [...prefixes.filter((earlier) => name.startsWith(earlier)), name]
    return name.endsWith('/') ? undefined : prefixes.find((earlier) => name[earlier.length] === '/')
  }
}
