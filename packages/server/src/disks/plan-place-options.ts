// Decides which places in --disk, --replica and --grow a start must add, for a server and for a member. An option adds its place only
// once. For example, after `backpack disk replace /mnt/a /mnt/b`, a service that still has `--disk /mnt/a` must not bring that disk back.
import { readAddedPlaces, writeAddedPlaces } from '../directory/data-directory.js'

export interface OptionPlan {
  /** For each given group, the places that are not in use and that no option has added before. */
  readonly newPlaces: readonly string[][]
  /** One for each option whose place has left since it was added. */
  readonly warnings: string[]
  /** Records all given places as added. Call it only after they are in their shards, so that an interrupted start is continued. */
  readonly recordAdded: () => Promise<void>
}

/** `groups` and `inUse` contain absolute directories and the URLs of replicas. Changes nothing. Throws START_REFUSED. */
export async function planPlaceOptions(
  groups: readonly (readonly string[])[],
  { directory, inUse }: { readonly directory: string; readonly inUse: readonly string[] },
): Promise<OptionPlan> {
  const added = await readAddedPlaces(directory)
  const given = [...new Set(groups.flat())]
  const unrecorded = given.filter((place) => !added.includes(place))
  const isNew = (place: string) => !added.includes(place) && !inUse.includes(place)
  return {
    newPlaces: groups.map((group) => [...new Set(group)].filter(isNew)),
    warnings: given
      .filter((place) => added.includes(place) && !inUse.includes(place))
      .map(
        (place) =>
          `${place} was replaced or removed, or has moved, so its option has no effect. Remove the option`,
      ),
    recordAdded: async () => {
      if (unrecorded.length > 0) await writeAddedPlaces(directory, [...added, ...unrecorded])
    },
  }
}
