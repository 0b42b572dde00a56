// CommonJS, because the size of libuv's thread pool is only obeyed before any ES module is loaded.
'use strict'

const threads = '8'
const built = '../dist/embedded/main.js'

if (process.env.UV_THREADPOOL_SIZE === undefined) process.env.UV_THREADPOOL_SIZE = threads
import(built).then((/** @type {typeof import('../src/embedded/main.js')} */ main) =>
  main.runEmbedded(process.argv),
)
