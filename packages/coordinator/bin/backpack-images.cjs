#!/usr/bin/env node
'use strict'

require('../dist/launch.cjs').launch((cli, version) => cli.runImageServer(process.argv, version))
