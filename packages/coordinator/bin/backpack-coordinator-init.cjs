#!/usr/bin/env node
'use strict'

require('../dist/launch.cjs').launch(
  (cli, version) => cli.runCommand2013('init', process.argv, version),
  'admin',
)
