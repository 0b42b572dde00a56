const { BACKPACK_TEST_SEED, BACKPACK_MODEL_SEEDS, BACKPACK_MODEL_SHARE = '0/1' } = process.env

export const firstSeed = Number(BACKPACK_TEST_SEED ?? 1)

/** The seeds that this process plays. For the long forms, vitest.config.ts gives each of several processes a share of them. */
export function seedsToPlay(count: number, further: readonly number[] = []): number[] {
  const consecutive = Array.from({ length: count }, (_, at) => firstSeed + at)
  const all = BACKPACK_MODEL_SEEDS?.split(',').map(Number) ?? [...consecutive, ...further]
  const [share = 0, shares = 1] = BACKPACK_MODEL_SHARE.split('/').map(Number)
  return all.filter((_, at) => Math.floor((at * shares) / all.length) === share)
}
