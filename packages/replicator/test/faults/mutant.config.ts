// The vitest configuration that runs a suite against a mutant.
import { mergeConfig } from 'vitest/config'
import { mutantPlugin } from '../../../../test-cluster/src/helpers/mutants.js'
import { sharedSettings } from '../../../../vitest.config.js'
import { mutants } from './mutants.js'

export default mergeConfig(
  { test: sharedSettings },
  {
    plugins: [mutantPlugin(mutants)],
  },
)
