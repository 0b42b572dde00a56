// Applies the declaration of a start. A mistake in it stops a new server, but only raises an alarm on an existing one.
import {
  type ClusterTree,
  describeAccessChanges,
  describeRights,
  processActor,
  readCluster,
  treePaths,
} from '@backpack/cluster-model'
import { marksNamedIn } from '@backpack/coordinator/internal'
import { codeOf, isNamespaceFor, messageOf, type Secret } from '@backpack/protocol'
import { isDiskFull, shellWord } from '@backpack/system'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { dataFiles, refuseStart } from '../directory/data-directory.js'
import { isDrill } from '../directory/drill-marker.js'
import type { ServerOptions } from './server-options.js'
import { describeUnused, surveyNamespaces } from './survey-namespaces.js'
import {
  applyDeclaration,
  type Declaration,
  type DeclarationSource,
  readDeclaration,
} from '../declaration/read-declaration.js'

/** A store may have to build its name index first. */
const surveyTimeoutMs = 30_000

export class StartDeclaration {
  readonly #source: DeclarationSource
  readonly #options: ServerOptions
  readonly #isNew: boolean
  #declaration: Declaration | undefined
  #problem: string | undefined
  #isRechecking = false
  /** The buckets from before this start. Undefined if the configuration has never had one. */
  #earlier: ReadonlySet<string> | undefined

  private constructor(source: DeclarationSource, options: ServerOptions) {
    this.#source = source
    this.#options = options
    this.#isNew = !existsSync(join(options.directory, dataFiles.model))
  }

  /** Call it before the directory changes. Throws INVALID_OPTIONS and START_REFUSED for a new server. */
  static async read(source: DeclarationSource, options: ServerOptions): Promise<StartDeclaration> {
    const start = new StartDeclaration(source, options)
    start.#declaration = await start.#read().catch((error: unknown) => start.#refuse(error))
    const separated = start.#declaration?.buckets.find(
      ({ variants }) => variants?.publicVariants !== undefined,
    )
    if (separated && start.#isNew && options.access?.key === undefined && options.member === undefined)
      refuseStart(
        `Bucket ${separated.name} declares variants, but without a key everybody can read its originals`,
        'Start the server with an access key and a secret key.',
      )
    return start
  }

  /** The bucket that a new server creates instead of `photos`. */
  get firstBucket(): string | undefined {
    return this.#declaration?.buckets[0]?.name
  }

  /** Call it before the start creates a bucket. */
  async noteBuckets(tree: ClusterTree): Promise<void> {
    if ((await tree.get(treePaths.bucketsMap)) !== undefined)
      this.#earlier = new Set((await readCluster(tree)).buckets.keys())
  }

  /** Call it when the stores run. Returns warnings. Throws EDIT_REFUSED for a new server. */
  async apply(tree: ClusterTree, clusterSecret: Secret | undefined): Promise<string[]> {
    const warnings = await this.#apply(tree, clusterSecret).catch((error: unknown) => this.#refuse(error))
    return [...(warnings ?? []), ...(this.#problem === undefined ? [] : [this.#problem])]
  }

  /** Why the declaration is not in effect. That ends when it is valid, and somebody has applied it. */
  problem(tree: ClusterTree): string | undefined {
    if (this.#problem !== undefined && !this.#isRechecking) {
      this.#isRechecking = true
      void this.#recheck(tree).finally(() => (this.#isRechecking = false))
    }
    return this.#problem
  }

  async #read(): Promise<Declaration> {
    const declaration = await readDeclaration(this.#source)
    if (!isDrill(this.#options.directory)) return declaration
    const buckets = declaration.buckets.map((each) => ({
      ...each,
      webhook: undefined,
      missingFile: undefined,
    }))
    return { ...declaration, buckets }
  }

  async #recheck(tree: ClusterTree): Promise<void> {
    try {
      const { changed } = await applyDeclaration(tree, await this.#read(), {}, { dryRun: true })
      if (!changed) this.#problem = undefined
    } catch {
      // The alarm keeps the reason of the start, so that an editor's saves send no alerts.
    }
  }

  async #apply(tree: ClusterTree, clusterSecret: Secret | undefined): Promise<string[]> {
    const declaration = this.#declaration
    if (declaration === undefined) return []
    const snapshot = await readCluster(tree)
    const added = declaration.buckets.filter(({ name }) => this.#earlier?.has(name) !== true)
    const { namespaces = [], unlistedShards = [] } =
      added.length === 0
        ? {}
        : await surveyNamespaces(snapshot, {
            clusterSecret,
            timeoutMs: surveyTimeoutMs,
            waitsForIndexes: true,
          })
    const warnings: string[] = []
    const buckets = declaration.buckets.map((bucket) => {
      const { name } = bucket
      if (snapshot.buckets.has(name)) return bucket
      const unused = namespaces.filter(
        (each) => each.bucket === undefined && isNamespaceFor(name, each.namespace),
      )
      // As for BACKPACK_BUCKET: only a configuration that has never had a bucket was lost.
      const [taken] = this.#earlier === undefined && unused.length === 1 ? unused : []
      if (taken === undefined) warnings.push(...unused.map((each) => describeUnused(each, snapshot)))
      else
        warnings.push(
          `Bucket ${name} was missing from the configuration, and serves the photos in the stores again`,
        )
      return { ...bucket, namespace: taken?.namespace }
    })
    const isEmpty = (name: string) =>
      unlistedShards.length === 0 && !namespaces.some(({ bucket }) => bucket === name)
    const names = added.map(({ name }) => name).filter(isEmpty)
    const { directory, access, onNote, images } = this.#options
    // The marks of an image configuration file are not known yet.
    for (const { name, variantArguments: variants } of images?.configFile === undefined ? buckets : [])
      for (const mark of variants ? marksNamedIn(variants, snapshot.buckets.get(name)) : [])
        if (!Object.hasOwn(images?.marks ?? {}, mark))
          warnings.push(`Public variants of bucket ${name} fail, because the server has no watermark ${mark}`)
    const file = declaration.file === undefined ? 'FILE' : shellWord(declaration.file)
    const where =
      declaration.file === undefined ? 'save the declaration as JSON under the key "buckets", and ' : ''
    const advice = `If that is intended, ${where}run \`backpack bucket apply ${file} --file ${shellWord(directory)}\``
    const request = { opensOnly: { names, advice } }
    const report = await applyDeclaration(tree, { ...declaration, buckets }, request, {
      actor: processActor('start'),
    })
    for (const sentence of report.done) onNote?.(`${sentence}.`)
    // A server without a key has a notice of its own.
    const notable = report.access?.filter(({ opens }) => opens[0]?.kind !== 'write')
    for (const sentence of describeAccessChanges(notable)) access?.onChange?.(sentence)
    // What a start holds back has a warning.
    if (report.warnings.length > 0) await this.#noteWithdrawals(tree, { ...declaration, buckets })
    return [...warnings, ...report.warnings]
  }

  /** A withdrawal can be tied to an opening, such as when one watermark replaces another. */
  async #noteWithdrawals(tree: ClusterTree, declaration: Declaration): Promise<void> {
    const { access = [] } = await applyDeclaration(tree, declaration, {}, { dryRun: true })
    const remaining = access
      .filter(({ closes }) => closes.length > 0)
      .map(({ bucket, closes }) => `in bucket ${bucket}, anybody may still ${describeRights(closes)}`)
    if (remaining.length > 0)
      this.#problem = `The declaration is only partly applied: ${remaining.join('; ')}`
  }

  #refuse(error: unknown): undefined {
    const isRefusal =
      ['INVALID_OPTIONS', 'EDIT_REFUSED', 'EDIT_LOCKED'].includes(codeOf(error) ?? '') || isDiskFull(error)
    if (this.#isNew || !isRefusal) throw error
    const reasons = messageOf(error)
      .replace(/:\n\s*/, ': ')
      .replaceAll(/\n\s*/g, '; ')
    this.#problem = `The declaration of the buckets was refused, so none of it is applied. ${reasons}`
    return undefined
  }
}
