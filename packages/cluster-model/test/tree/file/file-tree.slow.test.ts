import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import fs, {
  chmodSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { FileTree } from '../../../src/tree/file/file-tree.js'
import { TreeProcesses } from '../../../src/tree/file/tree-processes.js'
import { operationMs } from '../../../src/tree/tree-rules.js'
import { freezeClock } from '../../freeze-clock.js'
import { bytes, counter, textOf } from '../tree-contract.js'
import { TreeProcess } from '../tree-process.js'

let path = ''
const opened: FileTree[] = []

beforeEach(() => {
  path = join(temporaryDirectory(), 'deep', 'cluster.json')
})

afterEach(async () => {
  await Promise.all(opened.splice(0).map((tree) => tree.close()))
})

async function open(): Promise<FileTree> {
  const tree = await FileTree.open({ path })
  opened.push(tree)
  return tree
}

const startChild = (): Promise<TreeProcess> => TreeProcess.start({ file: path })

/** Excludes the liveness files of this process's open trees. */
const filesBeside = () => {
  const names = readdirSync(join(path, '..')).filter((name) => !name.includes(`.writer-${process.pid}-`))
  return names.sort()
}

/** The identity of a process with this pid, whose writer file has these fields. */
function identityWith(fields: object): string {
  const writer = `${path}.writer-${process.pid}-0123abcd`
  const own = readdirSync(join(path, '..')).find((name) => name.includes('.writer-')) ?? ''
  const present = JSON.parse(readFileSync(join(path, '..', own), 'utf8')) as object
  writeFileSync(writer, JSON.stringify({ ...present, file: undefined, ...fields }))
  return `${process.pid}-0-000000000000-00000123abcd`
}

/** Of a process on another host. */
const foreignIdentity = () => identityWith({ place: 'elsewhere another-boot pid:[1]' })

/** Of an exited process that had the same pid. */
const deadIdentity = () => identityWith({ startTicks: '1' })

const ownerInFile = () => /"owner": "(.*?)"/.exec(readFileSync(path, 'utf8'))?.[1] ?? 'none'

describe('the file of a FileTree', () => {
  test('is created owner-only, and keeps permissions set later', async () => {
    const modeOf = () => (statSync(path).mode & 0o777).toString(8)
    const tree = await open()
    await tree.create('/shard-acl-1', bytes('{}'))
    expect(modeOf()).toBe('600')
    chmodSync(path, 0o640)
    await tree.set('/shard-acl-1', bytes('[]'), 0)
    expect(modeOf()).toBe('640')
  })

  test('is human-readable and the only file left after create, write and close', async () => {
    const tree = await open()
    await tree.create('/servers-map', bytes('{"1":{"host":"one"}}'))
    await tree.create('/bytes', Buffer.from([0xff, 0x00]))
    await tree.create('/daemons', bytes(''), { ephemeral: true })
    expect(readdirSync(join(path, '..'))).toHaveLength(2)
    await tree.close()
    expect(filesBeside()).toEqual(['cluster.json'])
    expect(JSON.parse(readFileSync(path, 'utf8'))).toMatchObject({
      format: 'backpack-tree',
      formatVersion: 3,
      nodes: {
        '/servers-map': { text: '{"1":{"host":"one"}}', version: 0 },
        '/bytes': { base64: '/wA=', version: 0 },
      },
    })
    expect(Object.keys((JSON.parse(readFileSync(path, 'utf8')) as { nodes: object }).nodes)).not.toContain(
      '/daemons',
    )
  })

  test('is replaced once for concurrent changes, which succeed or fail in their order', async () => {
    const tree = await open()
    const rename = vi.spyOn(fs, 'rename')
    onTestFinished(() => rename.mockRestore())
    const results = await Promise.allSettled([
      tree.create('/a', bytes('1')),
      tree.create('/a', bytes('2')),
      tree.set('/a', bytes('3'), 0),
      tree.create('/a/b', bytes('4')),
      tree.remove('/a'),
    ])
    expect(results).toMatchObject([
      { status: 'fulfilled' },
      { reason: { code: 'NODE_EXISTS' } },
      { value: 1 },
      { status: 'fulfilled' },
      { reason: { code: 'NODE_NOT_EMPTY' } },
    ])
    expect(rename.mock.calls.filter(([, to]) => to === path)).toHaveLength(1)
    expect(await textOf(await open(), '/a')).toBe('3')
  })

  test('if it cannot be replaced, fails every change that was to go into it', async () => {
    const tree = await open()
    const rename = vi.spyOn(fs, 'rename').mockImplementationOnce(() => {
      throw new Error('I/O error')
    })
    onTestFinished(() => rename.mockRestore())
    const results = await Promise.allSettled([tree.create('/a', bytes('1')), tree.create('/a', bytes('2'))])
    expect(results).toMatchObject([{ reason: { code: 'TREE_AWAY' } }, { reason: { code: 'TREE_AWAY' } }])
    expect(await tree.get('/a')).toBeUndefined()
  })

  test('if its disk hangs, is still read, refuses changes, and keeps no lock whose creation was refused', async () => {
    const tree = await open()
    const { rename } = fs
    let resume: (() => void) | undefined
    const hang = vi.spyOn(fs, 'rename').mockImplementationOnce((...args) => {
      resume = () => rename(...args)
    })
    vi.useFakeTimers({ toFake: ['setInterval'] })
    onTestFinished(() => hang.mockRestore())
    const begun = [tree.create('/lock', bytes(''), { ephemeral: true }), tree.create('/late', bytes(''))]
    await until(() => resume !== undefined, 'the commit hangs')
    const results = Promise.allSettled([...begun, tree.create('/waiting', bytes(''))])
    vi.advanceTimersByTime(11_000)
    vi.useRealTimers()
    expect(await results).toMatchObject(Array(3).fill({ reason: { code: 'TREE_AWAY' } }))
    await expect(tree.create('/refused', bytes(''))).rejects.toThrow('its disk hangs')
    expect(await tree.children('/')).toEqual([])
    resume?.()
    await expect.poll(() => tree.children('/')).toEqual(['late'])
    await tree.create('/lock', bytes(''), { ephemeral: true })
  })

  test('has the written data when reopened', async () => {
    const tree = await open()
    await tree.create('/queue', bytes('one'))
    await tree.set('/queue', bytes('two'), 0)
    await tree.close()
    expect(await (await open()).get('/queue')).toEqual({ data: bytes('two'), version: 1 })
  })

  test('if damaged, is refused with the reason and left unchanged', async () => {
    const tree = await open()
    await tree.create('/queue', bytes('one'))
    await tree.close()
    const good = readFileSync(path, 'utf8')
    const damages = [
      '',
      good.slice(0, good.length / 2),
      '[]',
      good.replace('"backpack-tree"', '"other"'),
      good.replace('"formatVersion": 3', '"formatVersion": 4'),
      good.replace('"/queue"', '"/no-parent/queue"'),
      good.replace('"/queue"', '"queue"'),
      good.replace('"version": 0', '"version": -1'),
      good.replace('"text": "one"', '"text": 1'),
    ]
    for (const text of damages) {
      expect(text).not.toBe(good)
      writeFileSync(path, text)
      await expect(FileTree.open({ path })).rejects.toMatchObject({
        code: 'TREE_DAMAGED',
        message: expect.stringContaining(path) as string,
      })
      expect(readFileSync(path, 'utf8')).toBe(text)
    }
    expect(filesBeside()).toEqual(['cluster.json'])
  })

  test('if damaged while open, makes the tree unreachable until it is repaired, then all watches fire', async () => {
    const tree = await open()
    await tree.create('/queue', bytes('one'))
    const good = readFileSync(path, 'utf8')
    const states: string[] = []
    tree.onState((state) => states.push(state))
    const count = counter()
    tree.watchNode('/queue', count.tell)
    writeFileSync(path, good.slice(10))
    await until(() => tree.state === 'away', 'the damage is noticed')
    await expect(tree.get('/queue')).rejects.toMatchObject({ code: 'TREE_DAMAGED' })
    await expect(tree.set('/queue', bytes('two'), 0)).rejects.toMatchObject({ code: 'TREE_DAMAGED' })
    rmSync(path)
    await expect(tree.get('/queue')).rejects.toMatchObject({ code: 'TREE_AWAY' })
    writeFileSync(path, good)
    await until(() => tree.state === 'connected', 'it is mended')
    expect(states).toEqual(['away', 'connected'])
    expect(count.told).toBe(1)
    expect(await tree.set('/queue', bytes('two'), 0)).toBe(1)
  })

  test('if edited by hand without a version change, fires watches and is read', async () => {
    const tree = await open()
    await tree.create('/queue', bytes('one'))
    const count = counter()
    tree.watchNode('/queue', count.tell)
    writeFileSync(path, readFileSync(path, 'utf8').replace('"one"', '"two"'))
    await until(() => count.told > 0, 'the edit is noticed')
    expect(await textOf(tree, '/queue')).toBe('two')
  })
})

describe('leftovers of a killed process', () => {
  test('a partial temporary file and a lock are ignored, and removed at the next change', async () => {
    const tree = await open()
    await tree.create('/queue', bytes('one'))
    const dead = deadIdentity()
    writeFileSync(`${path}.lock-${dead}`, '')
    writeFileSync(`${path}.tmp-${dead}`, '{"format": "backpa')
    const other = await open()
    expect(await textOf(other, '/queue')).toBe('one')
    expect(await other.set('/queue', bytes('two'), 0)).toBe(1)
    expect(filesBeside()).toEqual(['cluster.json'])
  })

  test('ephemeral nodes of a reused pid are ignored, and are removed at the next change', async () => {
    const tree = await open()
    await tree.create('/turn', bytes('dead'), { ephemeral: true })
    const identity = ownerInFile()
    const dead = deadIdentity()
    const text = readFileSync(path, 'utf8').replaceAll(identity, dead)
    writeFileSync(`${path}.owner-${dead}`, '')
    await tree.close()
    writeFileSync(path, text)
    const other = await open()
    expect(await other.get('/turn')).toBeUndefined()
    expect(readFileSync(path, 'utf8')).toContain(dead)
    await other.create('/turn', bytes('living'), { ephemeral: true })
    expect(readFileSync(path, 'utf8')).not.toContain(dead)
    expect(existsSync(`${path}.owner-${dead}`)).toBe(false)
  })

  test('processes killed during changes damage nothing and block nobody', async () => {
    const tree = await open()
    await tree.create('/count', bytes('0'))
    for (let round = 0; round < 2; round++) {
      const child = await startChild()
      const before = (await tree.get('/count'))?.version ?? 0
      // It never finishes them.
      const increments = child.ask({ what: 'increment', path: '/count', times: 1_000_000 })
      const outcome = increments.then(
        () => 'ended',
        () => 'killed',
      )
      const some = before + 5 + 3 * round
      await until(async () => ((await tree.get('/count'))?.version ?? 0) >= some, 'it has begun')
      await child.kill()
      expect(await outcome).toBe('killed')
      const node = await tree.get('/count')
      expect(node?.data.toString()).toBe(String(node?.version))
      await tree.set('/count', bytes(String((node?.version ?? 0) + 1)), node?.version ?? 0)
    }
    expect(filesBeside()).toEqual(['cluster.json'])
  })
})

describe('several processes on one file', () => {
  test('no concurrent increment by three processes is lost', async () => {
    const tree = await open()
    await tree.create('/count', bytes('0'))
    const three = await Promise.all([startChild(), startChild(), startChild()])
    await Promise.all(three.map((child) => child.ask({ what: 'increment', path: '/count', times: 15 })))
    expect(await tree.get('/count')).toEqual({ data: bytes('45'), version: 45 })
    expect(filesBeside().filter((name) => !name.includes('.writer-'))).toEqual(['cluster.json'])
  })

  test('a lock with a live holder is waited for, and throws TREE_AWAY with the pid if it is not released', async () => {
    const tree = await open()
    const holder = new TreeProcesses(path)
    onTestFinished(() => holder.close())
    const lock = `${path}.lock-${await holder.newIdentity()}`
    writeFileSync(lock, '')
    const clock = freezeClock()
    const refused = tree.create('/queue', bytes(''))
    clock.advance(operationMs)
    await expect(refused).rejects.toMatchObject({ code: 'TREE_AWAY', details: { pid: process.pid } })
    const creation = tree.create('/queue', bytes(''))
    clock.advance(operationMs - 1)
    // Many reads, so that a creation that does not wait would have finished.
    for (let reads = 0; reads < 20; reads++) expect(await tree.children('/')).toEqual([])
    rmSync(lock)
    await creation
    expect(await tree.children('/')).toEqual(['queue'])
  })

  test('a holder and an owner on another host are trusted while they are fresh', async () => {
    const tree = await open()
    await tree.create('/turn', bytes('x'), { ephemeral: true })
    const foreign = foreignIdentity()
    const text = readFileSync(path, 'utf8').replaceAll(ownerInFile(), foreign)
    await tree.close()
    writeFileSync(path, text)
    const other = await open()
    expect(await other.get('/turn')).toMatchObject({ ephemeral: 'foreign' })
    const longAgo = new Date(Date.now() - 60_000)
    utimesSync(`${path}.writer-${process.pid}-0123abcd`, longAgo, longAgo)
    expect(await other.get('/turn')).toBeUndefined()
    writeFileSync(`${path}.lock-${foreign}`, '')
    await other.create('/queue', bytes(''))
    expect(filesBeside()).toEqual(['cluster.json'])
  })

  test('an idle tree checks about one owner for each poll, and still notices a killed one', async () => {
    const trees: FileTree[] = []
    for (let at = 0; at < 8; at++) {
      const tree = await open()
      await tree.create(`/present-${at}`, bytes(''), { ephemeral: true })
      trees.push(tree)
    }
    const child = await startChild()
    await child.create('/child', '', { ephemeral: true })
    for (const tree of trees) expect(await tree.get('/child')).toBeDefined()
    const count = counter()
    trees[0]?.watchNode('/child', count.tell)

    const stat = vi.spyOn(fs, 'statSync')
    onTestFinished(() => stat.mockRestore())
    const statsOf = (matches: (file: string) => boolean) =>
      stat.mock.calls.filter(([file]) => matches(String(file))).length
    await until(() => statsOf((file) => file === path) >= 80, 'each tree has polled about ten times')
    expect(statsOf((file) => file.startsWith(`${path}.writer-`))).toBeLessThan(
      2 * statsOf((file) => file === path),
    )

    await child.kill()
    await until(() => count.told > 0, 'the watcher notices the killed owner')
  })

  test('a reader concurrent with a writer never sees a partial file', async () => {
    const [tree, other] = [await open(), await open()]
    await tree.create('/queue', bytes(''))
    const large = 'x'.repeat(200_000)
    const writing = (async () => {
      for (let version = 0; version < 10; version++) await tree.set('/queue', bytes(large), version)
    })()
    let done = false
    void writing.finally(() => {
      done = true
    })
    while (!done) {
      const length = (await other.get('/queue'))?.data.length
      expect([0, large.length]).toContain(length)
    }
    await writing
    expect(statSync(path).size).toBeGreaterThan(large.length)
  })
})
