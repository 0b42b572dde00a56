#!/usr/bin/env node
'use strict'

/** @type {import('../../command-line/src/launch.cjs').Launcher<typeof import('../src/cli/main.js')>} */
const { launch } = module.require('../dist/launch.cjs')
launch((cli, version) => cli.runCommand2013('add-server', process.argv, version))
