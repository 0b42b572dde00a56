// @ts-check
// Runs all packages at once, so that no core waits for the last file of a package.
import { defineConfig, mergeConfig } from 'vitest/config'
import { packageTests } from '../../test-cluster/vitest-package.js'
import { EventReporter } from './event-reporter.mjs'

/** More than there are cores: tests wait for servers more than they compute. */
const workers = 4

export default mergeConfig(
  packageTests(),
  defineConfig({
    test: {
      include: ['{packages/*,tools,test-cluster}/test/**/*.test.ts'],
      maxWorkers: workers,
      setupFiles: ['tools/testing/seed-properties.mjs'],
      reporters: ['verbose', new EventReporter()],
    },
  }),
)
