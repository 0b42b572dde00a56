#!/usr/bin/env node
'use strict'

require('../dist/launch.cjs').launch((cli, version) => cli.runDaemon(process.argv, version))
