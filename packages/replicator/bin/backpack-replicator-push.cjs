#!/usr/bin/env node
'use strict'

require('../dist/launch.cjs').launch((cli, version) => cli.runPush(process.argv, version))
