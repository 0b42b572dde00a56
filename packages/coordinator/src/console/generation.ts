// The generation of variants for stored photos. It takes the cores and the cache of the whole server, so only admins control it.
import { parseArguments } from '@backpack/command-line'
import type { GenerationPlanView, GenerationState } from '@backpack/console'
import * as z from 'zod'
import {
  cancelGeneration,
  describeGeneration,
  describePlan,
  generationRequestSchema,
  readGeneration,
  startGeneration,
} from '../core/index.js'
import { variantArgument } from '../settings/variant-argument.js'
import { allowedBucket, type ConsoleCall, maySeeHealth, requireAdmin } from './call.js'

const planSchema = generationRequestSchema.omit({ bucket: true })
const startSchema = planSchema.extend({
  variants: planSchema.shape.variants.pipe(z.array(variantArgument).min(1)),
  objects: z.int().min(0),
})

export async function showGeneration(call: ConsoleCall): Promise<GenerationState> {
  requireAdmin(maySeeHealth(call))
  const generation = await readGeneration(call.core.tree)
  const atMs = Date.now()
  return {
    atMs,
    presets: (await call.images()).presets,
    generation: generation && describeGeneration(generation, atMs),
  }
}

export async function planGeneration(call: ConsoleCall): Promise<GenerationPlanView> {
  requireAdmin(maySeeHealth(call))
  const { name: bucket } = allowedBucket(call, 'manage')
  const plan = await call.core.variants.planGeneration({ bucket, ...parseArguments(planSchema, call.body) })
  return {
    variants: plan.variants,
    objects: plan.objects,
    lines: describePlan(plan),
    warnings: plan.warnings,
  }
}

export async function generate(call: ConsoleCall): Promise<void> {
  requireAdmin(maySeeHealth(call))
  const { name: bucket, namespace } = allowedBucket(call, 'manage')
  await startGeneration(call.core.tree, { bucket, namespace, ...parseArguments(startSchema, call.body) })
}

export async function cancel(call: ConsoleCall): Promise<void> {
  requireAdmin(maySeeHealth(call))
  parseArguments(z.strictObject({}), call.body)
  await cancelGeneration(call.core.tree)
}
