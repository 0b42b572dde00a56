// Plays one seed. A tour takes the bucket through public variants, grants and object ACLs, with the steps of each stage in a random
// order. The further steps are drawn from all steps, including those that the server must refuse.
import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { expect } from 'vitest'
import * as history from './history-steps.js'
import * as objects from './object-steps.js'
import { Owner } from './owner.js'
import { names } from './probes.js'
import * as settings from './setting-steps.js'
import { Site, type SiteOptions } from './site.js'

type Step = (owner: Owner) => Promise<unknown>

/** No step looks at the bucket more often. */
const looksPerStepMax = 10

const tour: readonly (readonly Step[])[] = [
  [settings.forgetPrefix],
  [makePrivate],
  [settings.putPolicy, settings.allowInConsole],
  [objects.importExport, objects.beginMove],
  [adopt],
  [
    objects.upload,
    objects.importExport,
    objects.endMove,
    objects.setFolderAcl,
    history.undelete,
    history.rewind,
    (owner) => history.rewindWithdrawal(owner, true),
    (owner) => history.rewindRename(owner, true),
    history.backUp,
    settings.askDoctor,
  ],
  [history.removeAndRecover],
  [settings.turnAclsOff],
  [history.restore],
]

/** Every function that these modules export is a step. */
const settingSteps: readonly Step[] = [...Object.values(settings), makePrivate, adopt, adopt, adopt]
const otherSteps: readonly Step[] = [...Object.values(objects), ...Object.values(history)].filter(
  (each) => typeof each === 'function',
)

export async function playAccess(
  seed: number,
  { furtherSteps, ...options }: SiteOptions & { furtherSteps: number },
): Promise<void> {
  const random = new SeededRandom(Math.imul(seed, 0x9e37_79b1))
  const site = new Site(random, options)
  const owner = new Owner(site, random)
  const steps = [
    ...tour.flatMap((stage) => shuffled(stage, random)),
    ...Array.from({ length: furtherSteps }, () => random.pick(random.pick([settingSteps, otherSteps]))),
  ]
  await site.open()
  for (const name of names) await site.request('PUT', `/photos/${name}`, { body: site.newPhoto() })
  await owner.check({ isDone: true, output: '' })
  for (const step of steps) {
    if (owner.existing.length === 0) await objects.upload(owner)
    if ((owner.memory.move?.looks ?? 0) + looksPerStepMax >= objects.originFiles) await objects.endMove(owner)
    await step(owner)
  }
  console.log(`Seed ${seed}:`, owner.counts)
  expect(owner.faults).toEqual([])
}

async function makePrivate(owner: Owner): Promise<void> {
  if (owner.view.mode === 'grants') return settings.deny(owner)
  if (owner.view.mode === 'variants') return settings.endVariants(owner, '--off')
  await objects.endMove(owner)
  await settings.turnAclsOff(owner)
}

/** A public bucket adopts ACLs during an upload. */
async function adopt(owner: Owner): Promise<void> {
  if (owner.view.mode !== 'grants') await makePrivate(owner)
  await settings.allow(owner, '')
  await objects.uploadInParts(owner, () => settings.adoptAcls(owner, owner.random.pick(['', 'shop/'])))
  if (owner.view.mode === 'acls') return
  // The adoption was refused, so the bucket becomes private first.
  await makePrivate(owner)
  await owner.check(await owner.site.command('bucket', 'object-acls', 'photos'), { isSetting: true })
}

function shuffled(steps: readonly Step[], random: SeededRandom): Step[] {
  const left = [...steps]
  return steps.flatMap(() => left.splice(random.between(0, left.length - 1), 1))
}
