#!/usr/bin/env node
'use strict'

const built = '../dist/cli/main.js'
import(built).then((/** @type {typeof import('../src/cli/main.js')} */ main) =>
  main.runTestCluster(process.argv.slice(2)),
)
