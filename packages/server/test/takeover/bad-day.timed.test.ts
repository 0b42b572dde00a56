// A public site loses a disk and then its machine. The scheduled backup runs at a low priority, so it needs cores of its own.
import { runHosted } from '@backpack/test-cluster/command-host'
import { findCommand } from '@backpack/test-cluster/page-commands'
import { runCommand, startCommand } from '@backpack/test-cluster/run-command'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { webhookReceiver } from '@backpack/test-cluster/webhook-receiver'
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { s3Client } from '../start/s3-client.js'
import { key, keyVariables } from '../start/started.js'
import { clusterSecret, Replica, untilFilled } from './servers.js'

/** Runs a printed command. Its paths need no quotes. */
async function paste(line: string, env: Record<string, string> = {}) {
  const command = startCommand('backpack', line.trim().split(' ').slice(1), { env })
  const [message = ''] = await command.printed(/Serving [^]*Ctrl-C stops it/)
  return { command, message }
}

test('each event reaches the receiver or stops the heartbeat, and the printed command brings the whole site back', async () => {
  const root = temporaryDirectory()
  const [one, diskA, diskB, target, config] = ['one', 'a', 'b', 'backup', 'images.yaml'].map((name) =>
    join(root, name),
  ) as [string, string, string, string, string]
  for (const path of [diskA, diskB]) mkdirSync(path)
  writeFileSync(config, '# The widths of the site.\nwidths: [40]\n')
  const receiver = await webhookReceiver()
  writeFileSync(join(root, 'alert-url'), `${receiver.alertUrl}\n`, { mode: 0o600 })
  const replica = await Replica.start()
  const port = await freePort()
  const url = `http://127.0.0.1:${port}`
  const fromManual = (page: string, text: string, directory: string) =>
    findCommand(`${page}.md`, text)
      .replace(/\/var\/lib\/backpack|\.\/data/, directory)
      .replace(' alert-url', ` ${join(root, 'alert-url')}`)
  const run = (line: string) => runHosted('backpack', line.split(' ').slice(1))
  const secrets = { BACKPACK_HEARTBEAT_URL: receiver.heartbeatUrl }
  const oldEnvironment = { ...keyVariables, ...secrets, BACKPACK_CLUSTER_SECRET: clusterSecret }
  const oldLine = [
    fromManual('server/alerts', '--alert-url-file', one),
    `--port ${port} --disk ${diskA} --disk ${diskB} --replica ${replica.url}`,
    `--public-read --presets w=40 --images-config ${config} --backup-to ${target}`,
  ].join(' ')
  const photo = await sharp({ create: { width: 80, height: 60, channels: 3, background: 'red' } })
    .jpeg()
    .toBuffer()
  async function describeSite(name: string) {
    await s3Client(url, key).status('PUT', `/photos/${name}`, photo)
    const queries = ['', '?w=40', '?w=41']
    const responses = await Promise.all(
      queries.map((query) => fetch(`${url}/photos/${name}${query}`, { method: 'HEAD' })),
    )
    return {
      statuses: responses.map(({ status }) => status),
      width: responses[0]?.headers.get('x-amz-meta-image-width'),
    }
  }
  const site = { statuses: [200, 200, 403], width: '80' }

  const first = await paste(oldLine, oldEnvironment)
  expect(first.message).toContain('The heartbeat is on.')
  expect(await describeSite('cat.jpg')).toEqual(site)
  expect(await run(`${fromManual('server/alerts', 'alarm test', one)} --file ${one}`)).toMatchObject({
    code: 0,
  })
  await receiver.untilLine(/TEST/)
  await until(() => receiver.heartbeats > 0, 'the heartbeat has begun')
  await first.command.printed(/Backup: Backed up /)
  await untilFilled(replica)
  const check = (directory: string) => run(fromManual('server/alerts', 'status --check', directory))
  await expect.poll(() => check(one), { interval: 500 }).toMatchObject({ code: 0, stdout: '' })

  renameSync(diskB, `${diskB}-dead`)
  const alert = await receiver.untilLine(/WARNING: Disk .* is unreachable/)
  expect(alert).toContain(
    `The other copies serve its photos. If the disk is lost, run \`backpack disk replace ${diskB} `,
  )
  expect(await check(one)).toMatchObject({ code: 1, stdout: expect.stringContaining(diskB) as string })
  const authorization = `Basic ${btoa(`${key.accessKeyId}:${key.secretAccessKey}`)}`
  const ready = async (headers = {}) => (await fetch(`${url}/-/ready`, { headers })).json()
  expect(await ready({ authorization })).toEqual({ ready: true, alarms: ['NODE_DOWN'] })
  expect(await ready()).toEqual({ ready: true })

  first.command.kill('SIGKILL')
  const { stdout, stderr } = await first.command.ended()
  const beats = receiver.heartbeats
  expect(await check(one)).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('not running') as string,
  })
  const stored = [join(one, 'cluster.json'), join(replica.path, 'model.json'), join(target, 'backup.json')]
  for (const text of [stdout, stderr, ...stored.map((file) => readFileSync(file, 'utf8'))])
    expect(text).not.toMatch(/secret-topic|secret-check/)

  renameSync(config, `${config}-lost`)
  renameSync(diskA, `${diskA}-lost`)
  await replica.stop()
  const takeover = fromManual('machines/replica', 'takeover', replica.path).replace(' --dry-run', '')
  const printed = (await run(takeover)).stdout
  expect(printed).toContain('Set BACKPACK_HEARTBEAT_URL first')
  const lastLineOf = (text: string) => text.trim().split('\n').at(-1) ?? ''
  const second = await paste(lastLineOf(printed), secrets)
  expect(second.message).toContain(`Backing up to ${target} every day`)
  expect(second.message).not.toMatch(/This start lacks|previous start/)
  expect(await describeSite('dog.jpg')).toEqual(site)
  expect((await fetch(`${url}/photos/cat.jpg?w=40`, { method: 'HEAD' })).status).toBe(200)
  await until(() => receiver.heartbeats > beats, 'the heartbeat is back')

  renameSync(`${config}-lost`, config)
  renameSync(`${diskA}-lost`, diskA)
  const ownPort = oldLine.replace(`--port ${port}`, '--port 0')
  const returned = await runCommand('backpack', ownPort.split(' ').slice(1), { env: oldEnvironment })
  expect(returned).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('was replaced by `backpack takeover`') as string,
  })
  expect(returned.stderr).not.toContain('Serving')

  await second.command.printed(/Backup: Backed up /)
  second.command.kill('SIGTERM')
  await second.command.ended()
  const bare = await paste(`backpack start ${replica.path} --port 0`)
  expect(bare.message).toContain('public access that an earlier start gave it has ended')
  expect(bare.message).toContain(`the nightly backup to ${target} has ended`)
  expect(bare.message).toContain(
    `To start as before, set BACKPACK_HEARTBEAT_URL, and run \`${lastLineOf(printed).trim()}\``,
  )

  rmSync(config)
  const restored = (await run(`backpack restore ${target} ${join(root, 'restored')}`)).stdout
  expect(restored).toContain('This server needs a new target')
  const third = await paste(lastLineOf(restored))
  expect(third.message).not.toContain('Backing up to')
  expect(await describeSite('bird.jpg')).toEqual(site)
}, 180_000)
