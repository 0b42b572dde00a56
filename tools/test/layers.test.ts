import { spawnSync } from 'node:child_process'
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'

const root = fileURLToPath(new URL('../..', import.meta.url))

/** A folder of the coordinator's source, and a line of a file in it. */
type Import = readonly [folder: string, line: string]

const forbidden: Import[] = [
  ['api/images/serve', "import { a } from '../../s3/xml.js'"],
  ['api/plain', "import type { A } from '../s3/index.js'"],
  ['api/s3', "await import('../gateway/a.js')"],
  ['api/gateway', "export { a } from '../combined/a.js'"],
  ['api/s3/operations', "import { a } from '../../../core/bucket/a.js'"],
  ['api/common', "import { a } from '../plain/a.js'"],
  ['api/auth', "import { a } from '../../api/images/a.js'"],
  ['api/status', "import { a } from '../../core/a.js'"],
  ['api/combined', "import { a } from '../s3/xml.js'"],
  ['api/combined', "import { a } from '../../core/a.js'"],
  ['cli', "import { a } from '../core/a.js'"],
  ['core', "import { a } from '../api/common/a.js'"],
  ['core/read', "import { a } from '../../console/a.js'"],
  ['core', "import { a } from '../cli/a.js'"],
]

const allowed: Import[] = [
  ['api/s3/operations', "import { a } from '../../../core/index.js'"],
  ['api/s3/operations', "import { a } from '../xml.js'"],
  ['api/images', "import { a } from '../auth/a.js'"],
  ['api/combined', "import { a } from '../s3/index.js'"],
  ['core/read', "import { a } from '../nodes/a.js'"],
]

test('the linter reports the imports that cross a layer of the coordinator, and no others', () => {
  const directory = mkdtempSync(join(tmpdir(), 'backpack-layers-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  copyFileSync(join(root, '.oxlintrc.json'), join(directory, '.oxlintrc.json'))
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'))
  const imports = [...forbidden, ...allowed]
  for (const [at, [folder, line]] of imports.entries()) {
    const path = join(directory, 'packages/coordinator/src', folder, `${at}.ts`)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, `${line}\n`)
  }

  const oxlint = join(root, 'node_modules/.bin/oxlint')
  const { stdout } = spawnSync(oxlint, ['--format=json', 'packages'], { cwd: directory, encoding: 'utf8' })

  const { diagnostics } = JSON.parse(stdout) as { diagnostics: { code: string; filename: string }[] }
  const reported = diagnostics
    .filter(({ code }) => code.includes('no-restricted-imports'))
    .map(({ filename }) => basename(filename, '.ts'))
  expect(imports.filter((_, at) => reported.includes(String(at)))).toEqual(forbidden)
})
