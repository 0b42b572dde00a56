// @ts-check
// Gives BACKPACK_TEST_SEED to the property-based tests that have no seed of their own.
import { configureGlobal } from 'fast-check'

const seed = process.env['BACKPACK_TEST_SEED']
if (seed !== undefined) configureGlobal({ seed: Number(seed) })
