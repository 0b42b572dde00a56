// Runs in the worker before each test file.
import { configureGlobal } from 'fast-check'
import { delimiter, join } from 'node:path'
import { expect } from 'vitest'
import { catalogue } from '../setup/programs.mjs'
import { programsOf } from './program-tags.js'

const { BACKPACK_TEST_SEED: seed, BACKPACK_UNTAGGED: untagged = '', PATH = '' } = process.env
if (seed !== undefined) configureGlobal({ seed: Number(seed) })

// A file can start only the programs in its tags, so a missing tag is also noticed where everything is installed.
const { testPath = '' } = expect.getState()
const tags = programsOf(testPath)
const hidden = Object.keys(catalogue).filter((name) => !tags.includes(name))
const folders = PATH.split(delimiter).filter((folder) => !folder.startsWith(untagged))
process.env['PATH'] = [...hidden.map((name) => join(untagged, name)), ...folders].join(delimiter)

// With this variable, each start of Node takes more than twice the CPU time. Only the files that install packages need it.
const certificates = (process.env['BACKPACK_TEST_CA_CERTS'] ??= process.env['NODE_EXTRA_CA_CERTS'] ?? '')
const installs = /tools\/test\/install\/|test-cluster\/test\/faults\//.test(testPath)
if (installs && certificates !== '') process.env['NODE_EXTRA_CA_CERTS'] = certificates
else delete process.env['NODE_EXTRA_CA_CERTS']
