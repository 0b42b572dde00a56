// The clusters of the comparison. Each keeps a copy on the machines one and two, and serves S3 on their port 12002 behind the same proxy.
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { findProgram } from '../../setup/commands.mjs'
import { bucket, token, user } from '../gateway/system.mjs'
import { required } from '../lists.mjs'
import { addresses, dataMachines, GuideCluster, until } from '../test-cluster.mjs'
/** @import { Network } from '@backpack/test-cluster' */
/** @import { ProgramName } from '../types.js' */

/**
 * @typedef {object} Contender
 * @property {string} label
 * @property {ProgramName[]} programs
 * @property {(network: Network) => Promise<{ accessKey: string, secretKey: string }>} start
 */

const key = { accessKey: user, secretKey: token }
/** A folder that each machine has to itself. */
const disk = '/mnt'

/** @type {Record<string, Contender>} */
export const contenders = {
  backpack: { label: 'Backpack', programs: ['redis', 'zookeeper', 'openssl'], start: startBackpack },
  seaweedfs: { label: 'SeaweedFS', programs: ['seaweedfs'], start: startSeaweedFs },
  garage: { label: 'Garage', programs: ['garage'], start: (network) => startGarage(network, 'consistent') },
  // With two copies, the mode `degraded` has the same quorums as the default.
  'garage-dangerous': {
    label: 'Garage, mode "dangerous"',
    programs: ['garage'],
    start: (network) => startGarage(network, 'dangerous'),
  },
}

/** @param {Network} network */
async function startBackpack(network) {
  const cluster = await GuideCluster.start(network)
  const status = 'backpack status --json --file /var/lib/backpack'
  const isHealthy = async () => {
    const { alarms, servers } = JSON.parse(await cluster.run('one', `sleep 1; ${status}`))
    return alarms.length === 0 && servers.length === dataMachines.length
  }
  await until(isHealthy, 'Backpack has two copies', 120_000)
  return cluster.key
}

/** A master on each machine, and a volume server and a filer with S3 on the data machines. @param {Network} network */
async function startSeaweedFs(network) {
  const weed = [required(findProgram('weed')), '-logtostderr=true']
  const names = /** @type {const} */ ([...dataMachines, 'three'])
  const masters = names.map((name) => `${addresses[name]}:9333`).join(',')
  for (const name of names) {
    const machine = network.machine(name)
    /** @param {string} command @param {string[]} args */
    const start = (command, ...args) =>
      machine.start(command, [...weed, command, `-ip=${addresses[name]}`, ...args])
    await machine.run(`mkdir ${disk}/master ${disk}/volume ${disk}/filer`)
    start(
      'master',
      `-mdir=${disk}/master`,
      `-peers=${masters}`,
      '-telemetry=false',
      '-defaultReplication=001',
    )
    if (name === 'three') continue
    const identities = [{ name: 'bench', credentials: [key], actions: ['Admin'] }]
    writeFileSync(machine.pathOf(`${disk}/s3.json`), JSON.stringify({ identities }))
    start('volume', `-master=${masters}`, `-dir=${disk}/volume`, '-max=32')
    start(
      'filer',
      ...[`-master=${masters}`, `-defaultStoreDir=${disk}/filer`, '-localSocket=/run/filer.sock'],
      ...[
        '-s3',
        '-s3.port=12002',
        '-s3.port.iceberg=0',
        `-s3.config=${disk}/s3.json`,
        '-s3.localSocket=/run/s3.sock',
      ],
    )
  }
  // Uploads fail while a new master creates volumes on demand.
  const grow = `sleep 1; curl --fail --silent --max-time 20 'http://${addresses.one}:9333/vol/grow?collection=${bucket}&count=6'`
  await until(() => network.machine('app').run(grow).then(Boolean), 'SeaweedFS has volumes', 120_000)
  await GuideCluster.startProxy(network, { acceptsAnyResponse: true })
  return key
}

/** Garage needs no third machine. @param {Network} network @param {string} mode */
async function startGarage(network, mode) {
  const garage = [required(findProgram('garage')), '-c', `${disk}/garage.toml`]
  const secret = randomBytes(32).toString('hex')
  /** @param {'one' | 'two'} name @param {string} words */
  const command = (name, words) => network.machine(name).run(`'${garage.join("' '")}' ${words}`)
  const nodes = []
  for (const name of dataMachines) {
    const config = `metadata_dir = "${disk}/metadata"
      data_dir = "${disk}/data"
      db_engine = "lmdb"
      replication_factor = 2
      consistency_mode = "${mode}"
      compression_level = "none"
      rpc_bind_addr = "${addresses[name]}:3901"
      rpc_public_addr = "${addresses[name]}:3901"
      rpc_secret = "${secret}"
      [s3_api]
      s3_region = "us-east-1"
      api_bind_addr = "${addresses[name]}:12002"`
    const machine = network.machine(name)
    writeFileSync(machine.pathOf(`${disk}/garage.toml`), config, { mode: 0o600 })
    machine.start('garage', [...garage, 'server'], { RUST_LOG: 'warn' })
    await until(() => command(name, 'status').then(Boolean), 'Garage serves')
    nodes.push((await command(name, 'node id --quiet')).trim())
  }
  for (const words of [
    `node connect ${nodes[1]}`,
    ...nodes.map((node, zone) => `layout assign --zone zone-${zone} --capacity 100G ${node.slice(0, 16)}`),
    'layout apply --version 1',
    `key import --yes ${user} ${token}`,
    `bucket create ${bucket}`,
    `bucket allow --read --write ${bucket} --key ${user}`,
  ])
    await command('one', words)
  // Its own health check fails without a write quorum, so the proxy would refuse the reads that it can still serve.
  await GuideCluster.startProxy(network, { acceptsAnyResponse: true })
  return key
}
