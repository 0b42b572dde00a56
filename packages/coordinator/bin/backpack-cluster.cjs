#!/usr/bin/env node
'use strict'

require('../dist/launch.cjs').launch((cli, version) => cli.runBackpackCluster(process.argv, version), 'admin')
