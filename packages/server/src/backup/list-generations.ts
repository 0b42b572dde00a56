// `backpack restore --list`.
import { exitCodes, formatTable, printJson, printLine, printNote } from '@backpack/command-line'
import { countOf, formatBytes, formatCount, formatLocalTime } from '@backpack/system'
import { exitCodeOfProblems } from './problems.js'
import { isCertain, readGenerations } from './generations.js'
import { isProtected, keepsHistory, periodMsOf } from './keep-policy.js'
import { totalsOf } from './manifest.js'
import type { Target } from './open-target.js'
import { Verifier } from './verifier.js'
import { SegmentFiles } from './volumes/segment-files.js'

export async function listGenerations(target: Target, json: boolean, signal: AbortSignal): Promise<number> {
  const { generations: found, problems } = await readGenerations(target)
  const verifier = await Verifier.open(new SegmentFiles(target.files, { signal }))
  verifier.recallDamage()
  const damaged = await verifier.reviewDamage(found)
  const keep = found[0]?.contents?.keep
  const lastCertain = found[0]?.contents?.isUncertain ? found.find(isCertain) : undefined
  const generations = found.map((generation) => {
    const { createdAtMs, lossAtMs = 0, contents } = generation
    const isKept = keepsHistory(keep) && isProtected(generation, keep, Date.now())
    const damagedFiles = damaged.find((each) => each.generation === generation)?.files ?? []
    return {
      createdAt: new Date(createdAtMs).toISOString(),
      isDamaged: damagedFiles.length > 0,
      damagedFiles,
      objects: contents?.objects ?? null,
      sizeBytes: contents === undefined ? null : totalsOf(contents).sizeBytes,
      isUncertain: contents?.isUncertain,
      isLastCertain: generation === lastCertain || undefined,
      lostObjects: contents?.loss?.objects ?? null,
      vanishedObjects: contents?.vanished?.objects ?? null,
      protectedUntil: isKept ? new Date(lossAtMs + periodMsOf(keep)).toISOString() : null,
    }
  })
  for (const problem of problems) printNote(`${problem}.`)
  if (json) {
    printJson({
      target: target.name,
      keep: { daily: keep?.daily ?? 1, weekly: keep?.weekly ?? 0 },
      generations,
      problems,
    })
  } else {
    const local = (time: string) => formatLocalTime(Date.parse(time))
    const rows = generations.map(
      ({
        createdAt,
        isDamaged,
        isUncertain,
        isLastCertain,
        objects,
        sizeBytes,
        lostObjects,
        vanishedObjects,
        protectedUntil,
      }) => [
        local(createdAt),
        objects === null ? '' : formatCount(objects),
        sizeBytes === null ? '' : formatBytes(sizeBytes),
        [
          ...(isDamaged ? ['DAMAGED'] : []),
          ...(isUncertain ? ['uncertain'] : []),
          ...(isLastCertain ? ['last certain'] : []),
          ...(lostObjects === null ? [] : [`before the loss of ${formatCount(lostObjects)}`]),
          ...(protectedUntil === null ? [] : [`kept until ${local(protectedUntil).slice(0, 10)}`]),
          ...(vanishedObjects === null
            ? []
            : [`has ${countOf(vanishedObjects, 'object')} that the server has lost`]),
        ].join(', '),
      ],
    )
    for (const line of formatTable(['time', '>objects', '>size', ''], rows)) printLine(line)
    printLine(
      keepsHistory(keep)
        ? `It keeps ${keep.daily} daily and ${keep.weekly} weekly generations.`
        : 'It keeps only the latest state.',
    )
  }
  return problems.length > 0 || generations.some(({ isDamaged }) => isDamaged)
    ? exitCodeOfProblems
    : exitCodes.done
}
