// The catalogues and the source name the same codes.
import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { errorCatalogue } from '../../src/errors.js'
import { responseCatalogue } from '../../src/http/response-codes.js'

const source = new URL('../../src/', import.meta.url)
/** Invalid requests are reported by the rules that all listeners share. */
const rules = new URL('../../../http-server/src/', import.meta.url)

test('every code of the store is thrown somewhere', () => {
  const thrown = new Set<string>()
  for (const text of sources()) {
    for (const [, argument] of text.matchAll(/new StoreError\(([^,]*),/g)) {
      for (const [, code] of argument!.matchAll(/'([A-Z_]+)'/g)) thrown.add(code!)
    }
  }
  expect([...thrown].sort()).toEqual(Object.keys(errorCatalogue).sort())
})

test('every code of the daemon is sent somewhere', () => {
  const text = [...sources(), ...sources(rules)].join('\n')
  for (const code of Object.keys(responseCatalogue)) expect(text, code).toContain(`'${code}'`)
})

function* sources(folder = source): Generator<string> {
  for (const path of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    if (path.endsWith('.ts')) yield readFileSync(new URL(path, folder), 'utf8')
  }
}
