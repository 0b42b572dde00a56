// `bucket apply`: makes the buckets match a declaration.
import { readCluster } from '@backpack/cluster-model'
import { parseArguments, pathArgument } from '@backpack/command-line'
import { marksNamedIn, variantsWarnings } from '@backpack/coordinator/internal'
import { isNamespaceFor } from '@backpack/protocol'
import * as z from 'zod'
import { applyDeclaration, type Declaration, readDeclaration } from '../../declaration/read-declaration.js'
import { describeUnused, surveyNamespaces } from '../../start/survey-namespaces.js'
import { checkRequiredMark } from '../check-required-mark.js'
import { refuseInDrill } from '../../directory/drill-marker.js'
import { clusterSecretOf, dataDirectoryOf } from '../cluster-options.js'
import { editShape, runEdits } from '../run-edit.js'

const schema = z.object({
  declaration: pathArgument,
  ...editShape,
})

export async function runBucketApply(given: unknown, signal: AbortSignal): Promise<void> {
  const { declaration: file, ...args } = parseArguments(schema, given)
  const declaration: Declaration = await readDeclaration({ file })
  if (declaration.buckets.some(({ webhook }) => webhook))
    refuseInDrill(dataDirectoryOf(args), 'sends no events')
  const clusterSecret = await clusterSecretOf(args)
  return runEdits(args, signal, [
    async (tree, options) => {
      const snapshot = await readCluster(tree)
      const added = declaration.buckets.filter(({ name }) => !snapshot.buckets.has(name))
      const { namespaces = [] } =
        added.length === 0 ? {} : await surveyNamespaces(snapshot, { clusterSecret })
      const warnings = namespaces
        .filter(
          ({ bucket, namespace }) =>
            bucket === undefined && added.some(({ name }) => isNamespaceFor(name, namespace)),
        )
        .map((each) => describeUnused(each, snapshot))
      for (const { name, variantArguments: variants } of declaration.buckets) {
        if (variants === undefined) continue
        for (const mark of marksNamedIn(variants, snapshot.buckets.get(name)))
          warnings.push(...(await checkRequiredMark(tree, mark, signal)))
        warnings.push(...(await variantsWarnings(snapshot, name, variants)))
      }
      const report = await applyDeclaration(tree, declaration, {}, options)
      if (!report.changed) return { ...report, done: ['The buckets match the declaration'] }
      return { ...report, warnings: [...new Set([...report.warnings, ...warnings])] }
    },
  ])
}
