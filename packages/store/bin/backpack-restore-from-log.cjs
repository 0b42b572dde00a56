#!/usr/bin/env node
'use strict'

require('../dist/launch.cjs').launch((cli, version) => cli.run2013('restore-from-log', process.argv, version))
