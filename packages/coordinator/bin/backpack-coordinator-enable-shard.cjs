#!/usr/bin/env node
'use strict'

require('../dist/launch.cjs').launch(
  (cli, version) => cli.runCommand2013('enable-shard', process.argv, version),
  'admin',
)
