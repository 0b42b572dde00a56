// ACLs change among overwrites, copies, rewinds and restores. After each step, a stranger gets exactly what a model says is public.
import { runHosted } from '@backpack/test-cluster/command-host'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { aclSite, closed, open, picture } from '../admin/acl-site.js'

const rounds = faultCount('rounds', { short: 1, full: 20 })
const names = ['a', 'ab', 'c']

/** A deleted object has no body, and keeps the ACL of its latest version. */
type State = Record<string, { readonly body?: Buffer; readonly isPublic: boolean }>

test('no private version is ever read without a key', async () => {
  const random = printedRandom('steps')
  const newPlace = () => join(temporaryDirectory(), 'new')
  let site = await aclSite(newPlace(), [
    '--disk',
    temporaryDirectory(),
    '--disk',
    temporaryDirectory(),
    '--workers',
    '2',
  ])
  let state: State = Object.fromEntries(names.map((name) => [name, { isPublic: false }]))
  let uploads = 0
  /** Contents that were private under any name. They may stay so in a rewind, even if the latest version is public. */
  const withdrawn = new Set<string>()
  const transcript: string[] = []

  async function check(step: string): Promise<void> {
    transcript.push(step)
    for (const [name, { body, isPublic }] of Object.entries(state)) {
      if (body && !isPublic) withdrawn.add(String(body))
      const visits = [site.visit(name), site.visit(name, {}, 'HEAD'), site.visit(`${name}?w=4`)]
      const seen = new Set((await Promise.all(visits)).map(({ status }) => status))
      const stored = await site.send('GET', name)
      expect(
        [...seen, stored.status === 404 ? undefined : stored.body],
        `${transcript.join('\n')}\nreading ${name}`,
      ).toEqual([body && isPublic ? 200 : 403, body])
    }
  }

  async function change(): Promise<void> {
    const [name, other, isPublic] = [random.pick(names), random.pick(names), random.chance(0.6)]
    const [before, source] = [state[name]!, state[other]!]
    const headers = isPublic ? open : random.pick([closed, {}])
    const step = random.pick(
      before.body
        ? ['put', 'parts', 'copy', 'acl', 'acl', 'acl', 'tag', 'delete', 'delete', 'undelete']
        : ['put', 'parts', 'undelete'],
    )
    const set = (object: State[string]) => (state = { ...state, [name]: object })
    if (step === 'acl') {
      expect((await site.send('PUT', `${name}?acl`, before.isPublic ? closed : open)).status).toBe(200)
      set({ ...before, isPublic: !before.isPublic })
    } else if (step === 'tag') {
      const tags = `<Tagging><TagSet><Tag><Key>n</Key><Value>${uploads}</Value></Tag></TagSet></Tagging>`
      expect((await site.send('PUT', `${name}?tagging`, {}, tags)).status).toBe(200)
    } else if (step === 'delete') {
      await site.send('DELETE', name)
      set({ isPublic: before.isPublic })
    } else if (step === 'undelete') {
      const { code, stderr } = await site.attempt('undelete', `photos/${name}`)
      if (code !== 0) return expect(stderr).toMatch(/has no such photo|to restore|is not deleted|--version/)
      const { body, headers: shown } = await site.send('GET', name)
      // Before an overwrite, the object may have had either ACL.
      const isCertain = !before.body && !withdrawn.has(String(body))
      set({ body, isPublic: before.isPublic && (isCertain || shown.has('x-backpack-acl')) })
    } else if (step === 'copy' && source.body) {
      const copy = { 'x-amz-copy-source': `/photos/${other}`, 'x-amz-metadata-directive': 'REPLACE' }
      await site.send('PUT', name, { ...headers, ...copy })
      set({ body: source.body, isPublic })
    } else {
      const body = Buffer.concat([picture, Buffer.from(String(++uploads))])
      await (step === 'parts' ? site.putInParts : site.put)(name, headers, body)
      set({ body, isPublic })
    }
    await check(`${step} ${name}, now ${state[name]!.isPublic ? 'public' : 'private'}`)
  }

  async function changeSome(): Promise<void> {
    for (let left = random.between(4, 9); left > 0; left--) await change()
  }

  for (let round = 0; round < rounds; round++) {
    await changeSome()
    const [then, backup] = [state, newPlace()]
    expect(await runHosted('backpack', ['backup', site.directory, backup])).toMatchObject({ code: 0 })
    const time = new Date().toISOString()
    for (const from of [[], ['--from-backup', backup], []]) {
      await changeSome()
      await site.run('rewind', 'photos', '--to', time, '--yes', ...from)
      for (const [name, { body, isPublic }] of Object.entries(then)) {
        if (body === undefined) continue
        const staysPrivate = withdrawn.has(String(body)) && (await site.publicAmong(name)).length === 0
        state = { ...state, [name]: { body, isPublic: isPublic && state[name]!.isPublic && !staysPrivate } }
      }
      await check(`rewind ${from[0] ?? ''}`)
    }
    await site.run('compact', '--min-garbage', '0')
    await check('compact')
    if (round % 10 !== 9 && round < rounds - 1) continue
    const directory = newPlace()
    await site.server.close()
    expect(await runHosted('backpack', ['restore', backup, directory])).toMatchObject({ code: 0 })
    site = await aclSite(directory)
    state = then
    await check('restore')
  }
})
