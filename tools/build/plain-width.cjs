// Takes the place of `string-width` in what is bundled. CommonJS, since some import it and some require it.
'use strict'

const { stripVTControlCharacters } = require('node:util')

/**
 * The columns that a text without emoji and wide letters takes.
 *
 * @param {string} text
 */
module.exports = function plainWidth(text) {
  return stripVTControlCharacters(text).length
}
