// Preloaded into a command: sends it SIGINT as soon as the file or folder INTERRUPT_WHEN_FILLED has something in it. It looks in every
// turn of the command's own event loop, so the signal comes in the middle of the work however busy the machine is.
'use strict'

const fs = require('node:fs')

const path = process.env.INTERRUPT_WHEN_FILLED ?? ''

function look() {
  const stats = fs.statSync(path, { throwIfNoEntry: false })
  const isFilled = stats?.isDirectory() ? fs.readdirSync(path).length > 0 : (stats?.size ?? 0) > 0
  if (isFilled) process.kill(process.pid, 'SIGINT')
  else setImmediate(look).unref()
}

look()
