import type { LeftPrivate } from '@backpack/coordinator/core'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { aclSite, closed, open } from '../acl-site.js'

const withdrawn = ['acl', 'copy', 'import', 'parts', 'rename', 'upload']
const stayPublic = ['deleted', 'moved', 'overwritten', 'republished']
const names = [...withdrawn, 'careless', ...stayPublic]

test.each(['an ACL', '--keep-public'])(
  'a rewind names what it leaves private, of objects that were public by %s',
  async (kind) => {
    const { directory, run, send, put, putInParts, publicAmong } = await aclSite()
    if (kind === '--keep-public') {
      await run('bucket', 'object-acls', 'photos', '--off', '--force')
      await run('bucket', 'allow', 'photos', '*')
    }
    for (const name of names) await put(name, open, Buffer.from(name))
    if (kind === '--keep-public') await run('bucket', 'object-acls', 'photos', kind)
    await put('draft', closed)
    expect(await run('acl', 'photos')).toContain(`${names.length} public, 1 private`)
    const [backup, folder] = [join(temporaryDirectory(), 'backup'), temporaryDirectory()]
    expect(await runHosted('backpack', ['backup', directory, backup])).toMatchObject({ code: 0 })
    const rewind = ['rewind', 'photos', '--to', new Date().toISOString()]

    const copy = (from: string, to: string, acl: object) =>
      send('PUT', to, {
        ...acl,
        'x-amz-copy-source': `/photos/${from}`,
        'x-amz-metadata-directive': 'REPLACE',
      })
    await run('acl', 'photos/acl', '--private')
    await copy('copy', 'copy', closed)
    await put('upload', closed, Buffer.from('upload'))
    await putInParts('parts', closed, Buffer.from('parts'))
    writeFileSync(join(folder, 'import'), 'import')
    await run('import', folder, 'photos', '--header', 'cache-control: no-store')
    for (const name of ['rename', 'moved']) await copy(name, `new/${name}`, open)
    for (const name of ['rename', 'moved', 'deleted']) await send('DELETE', name)
    await send('PUT', 'new/rename?acl', closed)
    for (const acl of [closed, open]) await copy('republished', 'republished', acl)
    for (const name of [...withdrawn, 'overwritten', 'republished', 'draft'])
      await put(name, open, Buffer.from('placeholder'))
    await put('careless')

    for (const from of [[], ['--from-backup', backup]]) {
      const { leftPrivate } = JSON.parse(await run(...rewind, ...from, '--json')) as {
        leftPrivate: LeftPrivate[]
      }
      expect(Object.fromEntries(leftPrivate.map(({ name, reason }) => [name, reason]))).toEqual({
        ...Object.fromEntries(withdrawn.map((name) => [name, 'withdrawn'])),
        careless: 'replaced',
        draft: 'was-private',
      })
    }
    const advice = /\n {2}careless\nTo publish these: backpack (acl photos --names (\S+) --public)/
    const [, command = '', file = ''] = advice.exec(await run(...rewind, '--yes'))!
    onTestFinished(() => rmSync(dirname(file), { recursive: true }))
    expect(await publicAmong(...names, 'draft')).toEqual(stayPublic)
    await run(...command.split(' '))
    expect(await publicAmong(...names, 'draft')).toEqual(['careless', ...stayPublic])

    await put('careless')
    await send('DELETE', 'deleted')
    expect(await run('undelete', 'photos/careless')).toContain('backpack acl photos/careless --public')
    expect(await run('undelete', 'photos/deleted')).toContain('It is public')

    // The only trace of the withdrawal is gone.
    await put('acl', open)
    await run('trash', 'empty', 'photos', '--yes')
    await run(...rewind, '--from-backup', backup, '--yes', '--json')
    expect(await publicAmong(...names)).toEqual(stayPublic)
  },
)
