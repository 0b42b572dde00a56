// The seeds of `npm run test:release`. They are fixed, so that a repair meets the sequences that failed.

/** Every file plays this seed. */
export const gateSeed = 957274

/** By each value of BACKPACK_TEST_SEED that has found a bug: the files that found it. They also play that seed. */
export const foundSeeds: Readonly<Record<number, readonly string[]>> = {
  // A large download breaks off at its damaged chunk.
  957274: ['packages/server/test/faults/damage/damage.release.test.ts'],
}
