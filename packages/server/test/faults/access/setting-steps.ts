// The steps that change the access of the whole bucket: commands, the console and S3.
import type { Owner } from './owner.js'
import { everything, folders, isOfObject, objectsBelow, type Selector, widths } from './probes.js'

const prefixes = ['', ...folders, 'shop/new/']

function prefixOption(prefix: string): string[] {
  return prefix === '' ? [] : ['--prefix', prefix]
}

/** Grants, variants and ACLs exclude each other, and grants limit each other. */
function hasOtherAccess({ view }: Owner): boolean {
  return view.mode !== 'grants' || view.open.size > 0
}

export async function allow(owner: Owner, prefix = owner.random.pick(prefixes)): Promise<void> {
  const outcome = await owner.site.command('bucket', 'allow', 'photos', '*', ...prefixOption(prefix))
  await owner.check(outcome, {
    isSetting: true,
    opens: objectsBelow(prefix),
    mayBeRefused: hasOtherAccess(owner),
  })
}

export async function allowWrites(owner: Owner): Promise<void> {
  const outcome = await owner.site.command('bucket', 'allow', 'photos', '*', '--write')
  await owner.check(outcome, { isSetting: true, opens: everything, mayBeRefused: hasOtherAccess(owner) })
}

export async function deny(owner: Owner): Promise<void> {
  const outcome = await owner.site.command('bucket', 'deny', 'photos', '*')
  await owner.check(outcome, {
    isSetting: true,
    closes: everything,
    mayBeRefused: owner.view.mode === 'acls' || owner.view.open.size === 0,
  })
}

export async function denyFolder(owner: Owner): Promise<void> {
  const outcome = await owner.site.command(
    'bucket',
    'deny',
    'photos',
    '*',
    '--prefix',
    owner.random.pick(folders),
  )
  await owner.check(outcome, { isSetting: true, mayBeRefused: true })
}

export async function allowInConsole(owner: Owner): Promise<void> {
  const prefix = owner.random.pick(prefixes)
  const opens = objectsBelow(prefix)
  const outcome = await owner.site.saveSetting('allow', { objects: [`${prefix}*`] })
  await owner.check(outcome, {
    isSetting: true,
    opens,
    closes: (probe) => isOfObject(probe) && !opens(probe),
    mayBeRefused: owner.view.isMoving,
  })
}

export async function putPolicy(owner: Owner): Promise<void> {
  const [read, listed] = [owner.random.pick(prefixes), owner.random.pick(folders)]
  const anybody = { Effect: 'Allow', Principal: '*' }
  const Condition = { StringLike: { 's3:prefix': `${listed}*` } }
  const Statement = [
    { ...anybody, Action: 's3:GetObject', Resource: `arn:aws:s3:::photos/${read}*` },
    { ...anybody, Action: 's3:ListBucket', Resource: 'arn:aws:s3:::photos', Condition },
  ]
  const body = JSON.stringify({ Version: '2012-10-17', Statement })
  await owner.check(await owner.site.request('PUT', '/photos?policy', { body }), {
    opens: (probe) => objectsBelow(read)(probe) || probe.name === listed,
    mayClose: everything,
    mayBeRefused: owner.view.mode !== 'grants',
  })
}

export async function deletePolicy(owner: Owner): Promise<void> {
  const outcome = await owner.site.request('DELETE', '/photos?policy')
  await owner.check(outcome, { mayClose: () => owner.view.mode === 'grants', mayBeRefused: true })
}

export async function putBucketAcl(owner: Owner): Promise<void> {
  const acl = owner.random.pick(['private', 'public-read'])
  await owner.check(await owner.site.request('PUT', '/photos?acl', { headers: { 'x-amz-acl': acl } }), {
    opens: ({ kind }) => acl === 'public-read' && kind === 'listing',
    mayClose: () => acl === 'private',
    mayBeRefused: hasOtherAccess(owner),
  })
}

/** With grants, it adds or drops --public-read. Otherwise the options stay, as in a unit that nobody has edited. */
export async function restart(owner: Owner): Promise<void> {
  const { memory, view } = owner
  const adds = view.mode === 'grants' && memory.startOptions.length === 0
  if (view.mode === 'grants') memory.startOptions = adds ? ['--public-read'] : []
  const outcome = await owner.site.restart(memory.startOptions)
  await owner.check(outcome, { isSetting: true, opens: (probe) => adds && isOfObject(probe) })
}

export async function changeKeys(owner: Owner): Promise<void> {
  const name = `key-${owner.counts.steps}`
  await owner.check(await owner.site.command('key', 'create', name, '--bucket', 'photos'))
  await owner.check(await owner.site.command('key', 'revoke', name))
}

export async function publishVariants(owner: Owner, prefix = owner.random.pick(prefixes)): Promise<void> {
  const { site, random, view } = owner
  const chosen = random.chance(0.5) ? widths : [random.pick(widths)]
  const mark = random.pick(['logo', false, undefined] as const)
  const markOption = mark === undefined ? [] : [mark ? `--mark=${mark}` : '--no-mark']
  const outcome = await (random.chance(0.7)
    ? site.command(
        'bucket',
        'variants',
        'photos',
        `--widths=${chosen.join()}`,
        ...prefixOption(prefix),
        ...markOption,
      )
    : site.saveSetting('variants', {
        widths: chosen,
        prefix: prefix || [],
        mark,
        signedOnly: false,
        off: false,
      }))
  // Leaving an option out names neither the folders that were private nor the end of the watermark.
  const shown = [...view.open].filter(({ kind }) => kind === 'variant')
  const isFirst = view.mode !== 'variants' || shown.length === 0
  const wasMarked =
    !isFirst &&
    shown.some(({ name }) => view.contents.has(name)) &&
    ![...view.open].some(({ kind }) => kind === 'unmarked variant')
  const isListed: Selector = ({ name, width = 0 }) => chosen.includes(width) && name.startsWith(prefix)
  const isNamed: Selector = (probe) =>
    isListed(probe) && (prefix !== '' || isFirst || shown.some(({ name }) => name === probe.name))
  await owner.check(outcome, {
    isSetting: true,
    opens: (probe) => isNamed(probe) && (probe.kind === 'variant' || mark === false),
    mayOpen: (probe) => isNamed(probe) && !wasMarked,
    closes: (probe) => !isListed(probe) || (probe.kind === 'unmarked variant' && mark === 'logo'),
    mayBeRefused: view.mode !== 'variants' && hasOtherAccess(owner),
  })
}

export async function forgetPrefix(owner: Owner): Promise<void> {
  await publishVariants(owner, owner.random.pick(folders))
  await publishVariants(owner, '')
}

export async function endVariants(
  owner: Owner,
  option = owner.random.pick(['--off', '--signed-only']),
): Promise<void> {
  const hasVariants = owner.view.mode === 'variants'
  const outcome = await owner.site.command('bucket', 'variants', 'photos', option)
  await owner.check(outcome, { isSetting: true, closes: () => hasVariants, mayBeRefused: !hasVariants })
}

export async function turnAclsOn(owner: Owner): Promise<void> {
  const outcome = await (owner.random.chance(0.7)
    ? owner.site.command('bucket', 'object-acls', 'photos')
    : owner.site.saveSetting('object-acls', { keepPublic: false }))
  await owner.check(outcome, { isSetting: true, mayBeRefused: hasOtherAccess(owner) })
}

export async function turnAclsOff(owner: Owner): Promise<void> {
  const { mode, isMoving } = owner.view
  const outcome = await owner.site.command('bucket', 'object-acls', 'photos', '--off', '--force')
  await owner.check(outcome, { isSetting: true, closes: () => mode === 'acls', mayBeRefused: isMoving })
}

/** In a bucket that has adopted ACLs already, it narrows what is kept. */
export async function adoptAcls(owner: Owner, prefix = owner.random.pick(prefixes)): Promise<void> {
  const { site, random, view, memory } = owner
  const outcome = await (random.chance(0.7)
    ? site.command('bucket', 'object-acls', 'photos', '--keep-public', ...prefixOption(prefix))
    : site.saveSetting('object-acls', { keepPublic: true, prefix: prefix || [] }))
  const warnsOfEarlier = outcome.output.includes('had object ACLs before')
  const isKept = objectsBelow(prefix)
  await owner.check(outcome, {
    isSetting: true,
    keeps: (probe) =>
      isKept(probe) && !(warnsOfEarlier && memory.everPrivate.has(view.contents.get(probe.name)!)),
    closes: (probe) => view.mode === 'grants' && !isKept(probe),
    mayBeRefused: !view.rights.some(({ kind, patterns }) => kind === 'read' && patterns.includes('*')),
  })
}

export async function askDoctor(owner: Owner): Promise<void> {
  const { stdout } = await owner.site.anyMachine.attempt('doctor', '--json')
  const { rights } = owner.view
  const said = /"Bucket photos is public: anybody may ((?:\\.|[^"])*)"/.exec(stdout)?.[1] ?? ''
  if (JSON.parse(`"${said}"`) !== rights.map(({ text }) => text).join(' and '))
    owner.report(`Description: unlike \`bucket show\`, doctor says: ${said}`)
}
