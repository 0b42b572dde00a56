// Runs commands, and counts their work.
import './meter.mjs'
import '../../../../../test-cluster/src/helpers/command-host-process.mjs'
