#!/usr/bin/env node
'use strict'

require('../dist/launch.cjs').launch((cli, version) => cli.run2013('dump-log', process.argv, version))
