// The servers of the test cluster: built code with the types of its source.
/** @type {typeof import('@backpack/test-cluster')} */
const built = await import(new URL('../../test-cluster/dist/index.js', import.meta.url).href)
export const { NginxProcess, RedisProcess, ZooKeeperEnsemble, until } = built
export const {
  addresses,
  dataMachines,
  describeOutcomes,
  GuideCluster,
  Network,
  Probes,
  proxyAddress,
  recoveryMs,
} = built
