// @module-tag haproxy
// @module-tag namespaces
// Runs single blocks of docs/machines/cluster.md on machines that are not fresh, or not as the guide expects them.
import { expect, onTestFinished, test } from 'vitest'
import { GuideCluster } from '../../src/machines/guide-cluster.js'
import { addresses, type MachineName, Network } from '../../src/machines/network.js'

const ports = [22, 2181, 2888, 3888, 6379, 12_002, 12_011]

async function installOne(): Promise<{ network: Network; cluster: GuideCluster }> {
  const network = await Network.create()
  onTestFinished(() => network.close())
  return { network, cluster: await GuideCluster.install(network, 'one') }
}

async function listenOnPorts(network: Network): Promise<void> {
  const script = `for (const port of [${ports.join()}]) net.createServer().listen(port, () => console.log(port))`
  await network.machine('one').start('ports', [process.execPath, '-e', script]).printed(/12011/)
}

async function portsOpenTo(network: Network, name: MachineName): Promise<number[]> {
  const attempts = ports.map(
    (port) => `timeout 2 bash -c ': <>/dev/tcp/${addresses.one}/${port}' && echo ${port} &`,
  )
  const open = (await network.machine(name).run(`${attempts.join('\n')} wait`)).split('\n')
  return ports.filter((port) => open.includes(String(port)))
}

test('the firewall keeps the rules that a machine has, and survives a reboot and a reload of nftables', async () => {
  const { cluster } = await installOne()
  const own = await cluster.run(
    'one',
    `nft 'add table ip filter; add chain ip filter INPUT { type filter hook input priority 0; policy drop; }'; nft list ruleset`,
  )
  await cluster.follow('The firewall', 'one')
  const added = await cluster.run('one', 'nft list table inet backpack')
  await cluster.follow('The firewall', 'one')
  expect(await cluster.run('one', 'nft list ruleset')).toBe(own + added)

  await cluster.run('one', 'nft delete table inet backpack')
  await cluster.boot('one')
  expect(await cluster.run('one', 'nft list ruleset')).toBe(own + added)
  expect(await cluster.run('one', 'nft -f /etc/nftables.conf; nft list ruleset')).toBe(added)
})

test('each port is open only to the machines that need it, and the check finds an open one', async () => {
  const { network, cluster } = await installOne()
  await listenOnPorts(network)
  await expect(cluster.follow('Checking the firewall', 'app')).rejects.toThrow('10.0.0.1/2181 is open')
  await cluster.follow('The firewall', 'one')
  expect(await cluster.follow('Checking the firewall', 'app')).toBe('')
  expect(await portsOpenTo(network, 'two')).toEqual(ports)
  expect(await portsOpenTo(network, 'three')).toEqual([22, 2181, 2888, 3888])
  expect(await portsOpenTo(network, 'app')).toEqual([22, 12_002])
  await cluster.run('app', 'ip address flush dev eth0; ip address add 10.0.0.99/24 dev eth0')
  expect(await portsOpenTo(network, 'app')).toEqual([22])
})

test('the names survive when /etc/hosts is rewritten from the template of cloud-init', async () => {
  const { cluster } = await installOne()
  const template = '/etc/cloud/templates/hosts.debian.tmpl'
  await cluster.run('one', `install -D /etc/hosts ${template}`)
  await cluster.follow('Names', 'one')
  expect(await cluster.run('one', `cat ${template} > /etc/hosts; getent -s files hosts two`)).toContain(
    addresses.two,
  )
})

test('an unknown host name and a disk that is not mounted are errors, and change nothing', async () => {
  const { cluster } = await installOne()
  await cluster.run('one', 'hostname debian; umount /mnt/a /mnt/backup')
  await expect(cluster.follow('ZooKeeper', 'one')).rejects.toThrow('put debian into docs/cluster/hosts')
  for (const heading of ['Backpack', 'Backups'])
    await expect(cluster.follow(heading, 'one')).rejects.toThrow('is not a mountpoint')
  expect(await cluster.run('one', 'find /etc/zookeeper/conf /mnt/a /mnt/backup -mindepth 1')).toBe('')
})

test('the proxy starts on a data machine', async () => {
  const { network, cluster } = await installOne()
  await listenOnPorts(network)
  await cluster.follow('The proxy', 'one')
  await cluster.boot('one')
  await expect.poll(() => cluster.run('one', 'ss --listening --tcp --processes')).toContain('haproxy')
})
