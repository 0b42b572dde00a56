// The leading coordinator runs the generation that the tree records. Without one, this job has no timer, and has loaded nothing else.
import { treePaths } from '@backpack/cluster-model'
import { type Core, readGeneration } from '../../../core/index.js'
import type { ImageContext } from '../open-images.js'

/** How soon an unfinished generation continues after a failure, or under a new leader. */
const retryMs = 2_000

/** Returns the function that closes the job. */
export function startGenerationJob(core: Core, openImages: () => Promise<ImageContext>): () => Promise<void> {
  let isUnfinished = true
  const job = core.status.jobs.start({
    name: 'variant-generation',
    failure: 'the variants of stored photos will be generated later',
    waitMs: () => (isUnfinished ? retryMs : undefined),
    async run(signal) {
      isUnfinished = true
      if (core.tree.state !== 'connected') return 'skipped'
      const generation = await readGeneration(core.tree)
      isUnfinished = generation?.state === 'running'
      if (generation?.state !== 'running' || !core.status.isLeader) return 'idle'
      const [{ GenerationRun }, images] = await Promise.all([import('./generation-run.js'), openImages()])
      return new GenerationRun({ core, images, signal }, generation).run()
    },
  })
  const stopWatching = core.tree.watchNode(treePaths.generation, () => job.runWithin(0))
  job.runWithin(0)
  core.variants.planWith(async (request) => {
    const [{ planGeneration }, images] = await Promise.all([import('./plan-generation.js'), openImages()])
    return planGeneration({ core, images, signal: job.signal }, request)
  })
  return () => {
    stopWatching()
    return job.close()
  }
}
