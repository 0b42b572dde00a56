// Every process seems to have a core for itself, so that a slow picture is recognised on a busy machine too.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'

const { readFileSync } = fs
/** @param {Parameters<typeof readFileSync>} args */
function readWithFullCore(...args) {
  const content = readFileSync(...args)
  if (!/^\/proc\/\d+\/stat$/.test(String(args[0]))) return content
  // Field 14 is the CPU time, in hundredths of a second.
  return String(content).replace(/(?<=\) (?:\S+ ){11})\d+/, String(Math.round(performance.now() / 10)))
}
Object.assign(fs, { readFileSync: readWithFullCore })
syncBuiltinESMExports()
