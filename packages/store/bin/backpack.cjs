#!/usr/bin/env node
'use strict'

require('../dist/launch.cjs').launch((cli, version) => cli.runBackpack(process.argv, version), 'backpack')
