// `npm run lock`: updates the root package.json and the lockfiles after the dependencies or commands of a package have changed.
// pnpm-lock.yaml is for the workspace, package-lock.json for those who install from the repository.
// `npm version` runs it too, so that the published packages and the manual's install commands get the version of the root.

import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mustRun, workspaceRoot } from './commands.mjs'
import { frameworksFolder, ipxFolder, s3ClientsFolder } from './programs.mjs'
import { deriveRootPackage } from './root-package.mjs'
import { listPackages, readManifest } from './workspace.mjs'

/** The version in the name of a release's tarball or image. */
const releaseFileVersion =
  /(?<=\bbackpack-(?:image-(?:arm64-)?)?)\d+\.\d+\.\d+(?:-[\w.]+?)?(?=\.tgz|\.tar\.gz)/g

const manifest = { ...readManifest(workspaceRoot), ...deriveRootPackage() }
writeFileSync(join(workspaceRoot, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
for (const { folder } of listPackages().filter(({ published }) => published)) {
  const versioned = { ...readManifest(folder), version: manifest.version }
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(versioned, null, 2)}\n`)
}
const pages = await mustRun('git ls-files', 'git', ['ls-files', 'README.md', 'docs/*.md'])
for (const page of pages.trim().split('\n')) {
  const path = join(workspaceRoot, page)
  const text = readFileSync(path, 'utf8')
  const updated = text.replaceAll(releaseFileVersion, manifest.version ?? '')
  if (updated !== text) writeFileSync(path, updated)
}
const pnpm = ['tools/bootstrap.mjs', 'pnpm', 'install', '--lockfile-only', '--no-frozen-lockfile']
await mustRun('pnpm install', process.execPath, pnpm)
for (const folder of [workspaceRoot, s3ClientsFolder, frameworksFolder, ipxFolder]) {
  // In a copy, because npm would take the links that pnpm has made in node_modules for dependencies.
  const copy = mkdtempSync(join(tmpdir(), 'backpack-lock-'))
  for (const name of ['package.json', 'package-lock.json', '.npmrc']) {
    copyFileSync(join(folder, name), join(copy, name))
  }
  await mustRun('npm install', 'npm', ['install', '--package-lock-only', '--ignore-scripts'], { cwd: copy })
  copyFileSync(join(copy, 'package-lock.json'), join(folder, 'package-lock.json'))
  rmSync(copy, { recursive: true })
}
