// The commands for the model as a whole, and for the place of the queue in it.
import { countOf, parseJson } from '@backpack/system'
import {
  restoreModel,
  saveModel,
  addressListSchema,
  type ClusterTree,
  initCluster,
  loadModel,
  readCluster,
  setQueue,
  treePaths,
} from '@backpack/cluster-model'
import { parseArguments, pathArgument, printJson, printLine } from '@backpack/command-line'
import { urlOf } from '@backpack/protocol'
import { isSecretAccepted } from '@backpack/store-client'
import { clusterSecretOf, clusterShape } from '../cluster-options.js'
import { placeOfFault, problemsOfJson } from '../json-problems.js'
import { editShape, runEdits } from '../run-edit.js'
import { describeUnused, surveyNamespaces } from '../../start/survey-namespaces.js'
import { warnOfLaterAcls } from '../../takeover/public-buckets.js'
import * as z from 'zod'
import { withServer } from '../with-server.js'

const saveSchema = z.object({ path: pathArgument, json: z.boolean(), ...clusterShape })

export async function runModelSave(given: unknown): Promise<void> {
  const { path, json, ...args } = parseArguments(saveSchema, given)
  const { servers, shards } = await withServer(args, ({ tree }) => saveModel(tree, path))
  if (json) printJson({ path, servers, shards })
  else printLine(`Saved ${countOf(servers, 'store')} and ${countOf(shards, 'shard')}`)
}

const restoreSchema = z.object({
  path: pathArgument,
  ...editShape,
})

export async function runModelRestore(given: unknown, signal: AbortSignal): Promise<void> {
  const { path, ...args } = parseArguments(restoreSchema, given)
  const clusterSecret = await clusterSecretOf(args)
  return runEdits(args, signal, [
    async (tree, options) => {
      if (!args.dryRun) await restrictNewRoot(tree, path)
      const restored = await restoreModel(tree, path, { ...options, checkJson })
      const ofAcls = (restored.access ?? []).flatMap(({ bucket, opens }) =>
        bucket === undefined ? [] : warnOfLaterAcls(bucket, opens),
      )
      const report = { ...restored, warnings: [...restored.warnings, ...ofAcls] }
      if (args.dryRun) return report
      // A bucket may have been created, or deleted and created again, since the file was saved.
      const snapshot = await readCluster(tree)
      const { namespaces, unlistedShards } = await surveyNamespaces(snapshot, { clusterSecret })
      const warnings = namespaces
        .filter(({ bucket }) => bucket === undefined)
        .map((each) => describeUnused(each, snapshot))
      if (unlistedShards.length > 0 && snapshot.buckets.size > 0)
        warnings.push(
          `Shard ${unlistedShards.join(',')} did not list its names. Check later with "bucket namespaces" that all photos belong to a bucket`,
        )
      if (await tree.access?.isOpen())
        warnings.push('ZooKeeper admits everybody until a machine or daemon starts with the cluster secret')
      return { ...report, warnings: [...report.warnings, ...warnings] }
    },
  ])
}

/** The file has the secret keys. A wrong secret, or the root of another cluster, must lock nobody out. */
async function restrictNewRoot(tree: ClusterTree, path: string): Promise<void> {
  const { access } = tree
  if (access === undefined || !(await access.isOpen()) || (await tree.get(treePaths.serversMap))) return
  const stores = [...loadModel(path, checkJson).servers].map(([id, address]) => ({ id, url: urlOf(address) }))
  if (await isSecretAccepted(stores, access.secret).catch(() => false)) await access.restrict()
}

function checkJson(text: string): string[] {
  if (parseJson(text) === undefined) return [`not valid JSON: see ${placeOfFault(text)}`]
  return problemsOfJson(text)
}

const queueSchema = z.object({
  key: z.string().min(1, 'must not be empty'),
  servers: addressListSchema,
  ...editShape,
})

export function runInit(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(queueSchema, given)
  const request = { queueKey: args.key, queueServers: args.servers }
  return runEdits(args, signal, [(tree, options) => initCluster(tree, request, options)])
}

export function runQueueSet(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { key, servers, ...args } = parseArguments(queueSchema, given)
  return runEdits(args, signal, [(tree, options) => setQueue(tree, { key, servers }, options)])
}
