// The tasks that the table refers to. Each asks for the same work on a site of any size, and checks that it was done.
import type { TrashPage, Versions } from '@backpack/console'
import { folderPhotos, keyOf, kindOf, storeUrls, tinyPhoto } from '@backpack/test-cluster/old-server'
import { until } from '@backpack/test-cluster/until'
import aws4 from 'aws4'
import { hash } from 'node:crypto'
import { mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect } from 'vitest'
import { type Counts, credentials, type Site } from './site.js'

/** Tasks run in the order of their stages, because each later stage changes the site for good. */
export const stages = ['untouched', 'serving', 'configuring', 'restarting', 'erasing'] as const

export interface Task {
  /** Tells the tasks of one operation apart. */
  readonly name?: string
  /** Default: `serving`. */
  readonly stage?: (typeof stages)[number]
  /** Prepares the site, and returns the work to measure. */
  readonly prepare: (site: Site) => Work | Promise<Work>
  /** By how much a count may differ between the sites, instead of the usual limit. `more` is their difference on both disks together. */
  readonly allow?: (more: { volumes: number; logBytes: number }) => Partial<Counts>
}

type Work = () => Promise<unknown>

const hourMs = 3_600_000
/** A backup does not trust the modification time of a volume that is younger. */
const volumeSettledMs = 2_000
const erasureMs = 2_000
const unlimited = {
  records: Infinity,
  reads: Infinity,
  bytesRead: Infinity,
  bytesWritten: Infinity,
  bytesListed: Infinity,
  changeKeys: Infinity,
}

/** In the line, KEY stands for an old photo, FOLDER for a folder of 20, and STORE for the options that reach the first store. */
export function command(line: string, codes?: number[]): Task {
  return { prepare: (site) => () => site.run(expand(site, line), codes) }
}

/** Runs commands that change the configuration. BUCKET stands for a new bucket, and USER for a new key to it. */
export function edit(...lines: string[]): Task {
  const name = `b${hash('md5', lines.join()).slice(0, 8)}`
  return {
    stage: 'configuring',
    prepare: (site) => async () => {
      if (/BUCKET|USER/.test(lines.join())) await site.request('PUT', `/${name}`)
      if (lines.join().includes('USER')) await site.run(`backpack key create ${name} --bucket ${name}`)
      for (const line of lines) await site.run(expand(site, line.replaceAll(/BUCKET|USER/g, name)))
    },
  }
}

export function route(name: string, body?: object, query?: Record<string, string>): Task {
  return { prepare: (site) => () => site.call(name, body, { key: site.take(), ...query }) }
}

export function job(name: string): Task {
  return { prepare: (site) => () => site.runJob(name) }
}

/** Measures a run after three deletes. The run before them may scan, as the first one after a start. */
export function jobAfterDeletes(
  name: string,
  kind?: 'plain' | 'multipart' | 'resized',
  stage: Task['stage'] = 'serving',
): Task {
  return {
    stage,
    async prepare(site) {
      if (stage === 'erasing') await beginErasing(site)
      await site.runJob(name)
      await site.delete(3, kind)
      if (stage === 'erasing') await untilTime(Date.now() + erasureMs)
      return () => site.runJob(name)
    },
  }
}

/** A sweep of parts checks all uploads if the history of the last minute is incomplete, so this runs before anything is compacted or erased. */
export function sweepOfParts(name: string): Task {
  return {
    stage: 'untouched',
    async prepare(site) {
      await site.run('backpack retention --erase-after 30d --yes')
      const work = await jobAfterDeletes(name, 'multipart').prepare(site)
      return () => work().then(() => site.run('backpack retention --erase-after 0'))
    },
  }
}

/** A sweep may scan the index logs of the variants, whose cache has a limit. It reads neither each variant nor each original. */
export function variantSweep(name: string, stage?: Task['stage']): Task {
  return { ...jobAfterDeletes(name, 'resized', stage), allow: () => ({ records: 2_000 }) }
}

/** `work` gets the key of a photo that was just deleted. */
export function afterDelete(work: (site: Site, key: string) => Promise<unknown>): Task {
  return {
    async prepare(site) {
      const [key] = await site.delete(1)
      return () => work(site, key)
    },
  }
}

/** Calls a route for the earlier version of a deleted photo. */
export function versionRoute(name: 'POST preview' | 'POST restore-version'): Task {
  return {
    async prepare(site) {
      const [key] = await site.delete(1)
      const { current, earlier } = await site.call<Versions>('POST versions', { name: key })
      const { version, replacedAtMs } = earlier[0]!
      return () =>
        site.call(name, { name: key, version, replacedAtMs, ...(name !== 'POST preview' && { current }) })
    },
  }
}

/** `work` gets a folder of 20 old photos that were just deleted, and a time before that. Each task needs a `folder` of its own. */
export function afterWipe(
  folder: number,
  work: (site: Site, wipe: { prefix: string; toMs: number }) => Promise<unknown>,
): Task {
  return {
    async prepare(site) {
      const keys = folderKeys(site, folder)
      await site.call('POST delete', { keys })
      return async () => {
        const report = await work(site, { prefix: `${dirname(keys[0]!)}/`, toMs: Date.now() - hourMs })
        expect(typeof report === 'string' ? JSON.parse(report) : report).toMatchObject({
          restored: folderPhotos,
        })
      }
    },
  }
}

export const trashOfLargeFolder: Task = {
  name: 'a small trash among many photos',
  async prepare(site) {
    const [key] = await site.delete(1, 'moved')
    return async () => expect(await site.run('backpack trash list photos/moved/')).toContain(key)
  },
}

export const recentTrash: Task = {
  name: 'the last hour among old deletes',
  async prepare(site) {
    const [key] = await site.delete(10)
    return async () => expect(await site.run('backpack trash list photos --since 1h')).toContain(key)
  },
}

export const shorterRetention: Task = {
  name: 'a shorter period that discards nothing',
  stage: 'configuring',
  async prepare(site) {
    await site.run('backpack retention --keep-deleted 30d')
    return async () =>
      expect(await site.run('backpack retention --keep-deleted 10d --dry-run --json')).toContain(
        'at present 0 versions',
      )
  },
}

/** Deletes all photos of at least one volume, beyond those that Site.take() reaches. */
export const compactionCandidate: Task = {
  name: 'with a candidate',
  async prepare(site) {
    const { shape } = site
    await site.runJob('compaction')
    const first = shape.photos * shape.movedRatio + 5 * shape.volumeNeedles
    const photos = Array.from({ length: 2 * shape.volumeNeedles }, (_, at) => first + at)
    await site.call('POST delete', {
      keys: photos.filter((photo) => kindOf(shape, photo) !== 'deleted').map((photo) => keyOf(shape, photo)),
    })
    return () => site.runJob('compaction')
  },
}

export const firstTrashPage: Task = {
  prepare: (site) => async () => expect((await site.call<TrashPage>('POST trash')).hasMore).toBe(true),
}

export const latestUploads: Task = {
  prepare: (site) => async () => expect(await site.call('POST latest')).toHaveLength(500),
}

/** The requests of the search field for a key, a deleted key, a folder and a key that has never existed. */
export const consoleSearch: Task = {
  name: 'the search for a key',
  async prepare(site) {
    const [deleted] = await site.delete(1)
    const key = site.take()
    return async () => {
      await site.request('HEAD', `/photos/${key}`)
      for (const prefix of [deleted, dirname(key), 'albums/none.png']) {
        const { entries } = await site.call<TrashPage>('POST trash', { prefix })
        if (prefix === deleted) expect(entries).toMatchObject([{ name: deleted }])
        const query = new URLSearchParams({ prefix, delimiter: '/', 'list-type': '2', 'max-keys': '500' })
        await site.request('GET', `/photos?${query.toString()}`)
      }
    }
  },
}

export const restoreDeleted = afterDelete(async (site, key) => {
  const selection = { folder: '', keys: [key], prefixes: [] }
  expect(await site.call('POST restore', { selection, fromMs: 0 })).toMatchObject({ count: 1 })
})

export const deletePhoto: Task = {
  prepare: (site) => async () =>
    expect(await site.call('POST delete', { keys: [site.take()] })).toMatchObject({ count: 1 }),
}

export const movePhoto: Task = {
  prepare: (site) => async () =>
    expect(await site.call('POST move', { moves: [{ key: site.take(), to: 'renamed.png' }] })).toMatchObject({
      problems: [],
    }),
}

/** The object is `cat`, in a new bucket with object ACLs. */
export function withPrivateObject(
  bucket: string,
  work: (site: Site, bucket: string) => Promise<unknown>,
): Task {
  return {
    stage: 'configuring',
    prepare: (site) => async () => {
      await site.request('PUT', `/${bucket}`)
      await site.run(`backpack bucket object-acls ${bucket}`)
      await site.request('PUT', `/${bucket}/cat`)
      await work(site, bucket)
    },
  }
}

export const downloadFolder: Task = {
  prepare: (site) => async () => {
    const selection = JSON.stringify({ folder: '', keys: [], prefixes: [expand(site, 'FOLDER')] })
    const target = `/-/ui/archive?bucket=photos&sha256=${hash('sha256', selection)}`
    const request = {
      method: 'POST',
      path: target,
      host: new URL(site.url).host,
      service: 's3',
      signQuery: true,
    }
    const { path } = aws4.sign(request, credentials)
    const response = await fetch(`${site.url}${path}`, {
      method: 'POST',
      body: new URLSearchParams({ selection }),
    })
    expect((await response.arrayBuffer()).byteLength).toBeGreaterThan(folderPhotos * site.shape.photoBytes)
  },
}

/** Creates a key in the console, and then calls a route for it. */
export function keyRoute(accessKey: string, name?: string, body?: object): Task {
  return {
    stage: 'configuring',
    prepare: (site) => async () => {
      await site.call('POST keys', { accessKey, buckets: ['photos'], readOnly: true, admin: false })
      if (name !== undefined) await site.call(name, { accessKey, ...body })
    },
  }
}

/** Runs commands that need the file `new/photo.png`. */
export function withNewPhoto(...lines: string[]): Task {
  return {
    prepare: (site) => async () => {
      mkdirSync(join(site.root, 'new'), { recursive: true })
      writeFileSync(join(site.root, 'new/photo.png'), tinyPhoto)
      for (const line of lines) await site.run(expand(site, line))
    },
  }
}

export const nightlyBackup: Task = {
  name: 'after uploads and deletes',
  allow: ({ volumes }) => ({ reads: 2 * volumes, bytesRead: 2_000 * volumes, bytesWritten: 2_000 * volumes }),
  async prepare(site) {
    await backUp(site)
    await site.upload('nightly', 20)
    await site.delete(10)
    return () => backUp(site)
  },
}

/** The volume of the moved photos grows with the site. The backup may read its index log, but not its photos. */
export const backupAfterErasure: Task = {
  name: 'after an erasure',
  stage: 'erasing',
  allow: ({ volumes, logBytes }) => ({
    records: Infinity,
    reads: 2 * volumes,
    bytesRead: logBytes,
    bytesWritten: logBytes,
  }),
  async prepare(site) {
    await beginErasing(site)
    const volumes = site.disks.flatMap((disk) =>
      readdirSync(join(disk, 'volumes')).map((name) => join(disk, 'volumes', name)),
    )
    await untilTime(Math.max(...volumes.map((path) => statSync(path).mtimeMs)) + volumeSettledMs)
    await backUp(site)
    await erase(site, (await site.delete(10, 'moved')).at(-1)!)
    return () => backUp(site)
  },
}

export const restart: Task = {
  name: 'a restart reads the index logs at most five times',
  stage: 'restarting',
  allow: ({ logBytes }) => ({ ...unlimited, bytesRead: 5 * logBytes }),
  async prepare(site) {
    await site.stop()
    return async () => {
      await site.start()
      await site.finishStart()
      await site.runJob('compaction')
    }
  },
}

export const startWithoutNames: Task = {
  name: 'a start without a name index does not read each photo',
  stage: 'restarting',
  allow: ({ volumes }) => ({ ...unlimited, reads: 40 * volumes, childReads: 20 * volumes }),
  async prepare(site) {
    await site.stop()
    for (const disk of site.disks) rmSync(join(disk, 'names'), { recursive: true })
    return () => site.start()
  },
}

function backUp(site: Site): Promise<string> {
  return site.run(`backpack backup ${site.directory} ${site.root}/backup --split`)
}

/** Erases all that was deleted so far. */
async function beginErasing(site: Site): Promise<void> {
  await site.run(`backpack retention --keep-deleted 0 --erase-after ${erasureMs / 1_000}s --yes`)
  await erase(site, (await site.delete(1))[0])
}

async function erase(site: Site, lastDeletedKey: string): Promise<void> {
  await untilTime(Date.now() + erasureMs)
  await site.runJob('erasure')
  await site.run(`backpack erased data photos/${lastDeletedKey}`)
}

function untilTime(timeMs: number): Promise<void> {
  return until(() => Date.now() > timeMs, 'the period has passed')
}

/** The folders are counted from the last moved one, because Site.take() begins at the first. */
function folderKeys({ shape }: Site, folder: number): string[] {
  const first = shape.photos * shape.movedRatio - (folder + 1) * folderPhotos
  return Array.from({ length: folderPhotos }, (_, at) => keyOf(shape, first + at))
}

function expand(site: Site, line: string): string {
  return line
    .replace('KEY', () => site.take())
    .replace('FOLDER', () => `${dirname(folderKeys(site, 0)[0]!)}/`)
    .replace('STORE', () => `--url ${storeUrls(site.directory)[0]} --cluster-secret-file data/cluster-secret`)
}
