#!/usr/bin/env node
'use strict'

require('../dist/launch.cjs').launch(
  (cli, version) => cli.runCommand2013('set-queue', process.argv, version),
  'admin',
)
