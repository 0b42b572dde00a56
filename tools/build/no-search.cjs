// Takes the place of `escalade/sync` in what is bundled: yargs looks for the package.json of a program in the folders above the
// working directory, and ours all say their version themselves.
'use strict'

module.exports = function noSearch() {
  return undefined
}
