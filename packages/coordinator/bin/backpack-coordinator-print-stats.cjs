#!/usr/bin/env node
'use strict'

require('../dist/launch.cjs').launch(
  (cli, version) => cli.runCommand2013('print-stats', process.argv, version),
  'admin',
)
