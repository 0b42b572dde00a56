// A secret is never printed by accident.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFileSync } from 'node:child_process'
import { closeSync, constants, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { format, inspect } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { Secret } from '@backpack/protocol'
import { readSecret, SecretError } from '../src/index.js'

const text = 'correct horse battery'

it('is masked as text, JSON, and whatever a log makes of it', () => {
  const secret = new Secret(text)
  const shown = [
    `${String(secret)}`,
    JSON.stringify({ secret }),
    inspect({ secret }),
    format('%s %o %j', secret, secret, secret),
  ]
  for (const each of shown) expect(each).not.toContain(text)
  expect(Object.values(secret)).toEqual([])
  expect(secret.reveal()).toBe(text)
})

it('comes from a file without the line end, else from the environment', async () => {
  const directory = temporaryDirectory()
  const file = join(directory, 'secret')
  writeFileSync(file, `${text}\n`)
  expect((await readSecret({ file, environment: 'x', noun: 'secret' }))?.reveal()).toBe(text)
  expect((await readSecret({ file: undefined, environment: text, noun: 'secret' }))?.reveal()).toBe(text)
  expect(await readSecret({ file: undefined, environment: undefined, noun: 'secret' })).toBeUndefined()
})

it('comes from a file of its own, not from a pipe, a directory or a large file', async () => {
  const directory = temporaryDirectory()
  const pipe = join(directory, 'pipe')
  execFileSync('mkfifo', [pipe])
  // Releases anything that waits for it.
  onTestFinished(() => closeSync(openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK)))
  const large = join(directory, 'large')
  writeFileSync(large, `${text}${'\n'.repeat(64 * 1024)}`)
  for (const [file, why] of [
    [pipe, 'it is not a regular file'],
    [directory, 'it is not a regular file'],
    [large, 'it is larger than 65536 bytes'],
  ] as const) {
    const read = readSecret({ file, environment: undefined, noun: 'token' })
    await expect(read).rejects.toThrow(`The token cannot be read from ${file}: ${why}`)
  }
})

it('must be there and be long enough; the message does not show it', async () => {
  await expect(
    readSecret({ file: '/does/not/exist', environment: undefined, noun: 'token' }),
  ).rejects.toThrow(/token cannot be read.*ENOENT/)
  const short = readSecret({ file: undefined, environment: 'too short', noun: 'token' })
  await expect(short).rejects.toThrow(SecretError)
  await expect(short).rejects.not.toThrow(/too short/)
})

it.each([
  ['bytes that are no UTF-8', Buffer.alloc(32, 0xff)],
  ['other bytes that are no UTF-8', Buffer.from('fe80'.repeat(16), 'hex')],
  ['what such bytes become', Buffer.from('\ufffd'.repeat(32))],
  ['a line end of old Macs inside', Buffer.from(`${text}\r${text}`)],
  ['a NUL inside', Buffer.from(`${text}\0${text}`)],
])('is text: refuses %s, and says how to make one', async (_, bytes) => {
  const directory = temporaryDirectory()
  const file = join(directory, 'secret')
  writeFileSync(file, bytes)
  const read = readSecret({ file, environment: undefined, noun: 'token' })
  await expect(read).rejects.toThrow(SecretError)
  await expect(read).rejects.toThrow(
    `The token in ${file} is not a line of UTF-8 text; \`openssl rand -hex 32\``,
  )
  await expect(read).rejects.not.toThrow(text)
})

it('is the same in UTF-16, and tells whether it stands in quotes', async () => {
  const file = join(temporaryDirectory(), 'secret')
  const read = () => readSecret({ file, environment: undefined, noun: 'token' })
  writeFileSync(file, Buffer.from(`\ufeff${text}\r\n`, 'utf16le'))
  expect((await read())?.reveal()).toBe(text)
  expect((await read())?.isQuoted).toBe(false)
  for (const quoted of [`"${text}"`, `\u201c${text}\u201d`]) {
    writeFileSync(file, quoted)
    expect(await read()).toMatchObject({ isQuoted: true })
    expect((await read())?.reveal()).toBe(quoted)
  }
})

it('may be two, while it is changed: the first one signs, and both are accepted', async () => {
  const directory = temporaryDirectory()
  const file = join(directory, 'secret')
  const read = () => readSecret({ file, environment: undefined, noun: 'token' })
  writeFileSync(file, `new ${text}\r\n\r\n old ${text} \r\n`)
  const both = await read()
  expect(both?.reveal()).toBe(`new ${text}`)
  expect(both?.all.map((each) => each.reveal())).toEqual([`new ${text}`, `old ${text}`])
  expect(both?.revealAll()).toBe(`new ${text}\nold ${text}`)
  writeFileSync(file, `${text}\n${text}\n${text}`)
  await expect(read()).rejects.toThrow('has 3 lines; it must have one, or two while the secret is changed')
  writeFileSync(file, `${text}\ntoo short`)
  await expect(read()).rejects.toThrow(SecretError)
})

it.each([16, 1])('of at least %i bytes is never a comment or a blank line of its file', async (bytesMin) => {
  const file = join(temporaryDirectory(), 'secret')
  const read = () => readSecret({ file, environment: undefined, noun: 'token', bytesMin })
  for (const content of [
    `# token for the photo site\n${text}\n`,
    `\ufeff#\r\n \t\r\n${text}\r\n \r\n\t# the previous one: ${text}`,
  ]) {
    writeFileSync(file, content)
    expect((await read())?.revealAll()).toBe(text)
  }
  writeFileSync(file, `# ${text}\n\n`)
  await expect(read()).rejects.toThrow(`The token in ${file} is missing: the file has only comments`)
  await expect(read()).rejects.not.toThrow(text)
  writeFileSync(file, ' \n\n')
  await expect(read()).rejects.toThrow(`The token in ${file} is missing: the file is empty`)
})

it('keeps a # inside its line, and any # in the environment', async () => {
  const file = join(temporaryDirectory(), 'secret')
  writeFileSync(file, `${text} # a#b\n`)
  expect((await readSecret({ file, environment: undefined, noun: 'x' }))?.reveal()).toBe(`${text} # a#b`)
  const environment = `# ${text}`
  expect((await readSecret({ file: undefined, environment, noun: 'x' }))?.reveal()).toBe(environment)
})

it('is text in the environment, too, where bytes that are no UTF-8 have become something else', async () => {
  const mangled = Buffer.alloc(32, 0xff).toString('utf8')
  const read = readSecret({ file: undefined, environment: mangled, noun: 'secret' })
  await expect(read).rejects.toThrow('The secret is not a line of UTF-8 text')
  await expect(readSecret({ file: undefined, environment: '\ud800'.repeat(32), noun: 'x' })).rejects.toThrow(
    SecretError,
  )
  const umlauts = await readSecret({ file: undefined, environment: ' zwölf Boxkämpfer jagen ', noun: 'x' })
  expect(umlauts?.reveal()).toBe('zwölf Boxkämpfer jagen')
})
