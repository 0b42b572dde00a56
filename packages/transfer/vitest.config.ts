import { packageTests } from '../../test-cluster/vitest-package.js'

export default packageTests()
