#!/usr/bin/env node
'use strict'

require('../dist/launch.cjs').launch(
  (cli, version) => cli.runCommand2013('disable-shard', process.argv, version),
  'admin',
)
