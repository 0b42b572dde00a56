import { expect, test } from 'vitest'
import { rateArgument, sizeArgument } from '../src/arguments.js'

test.each(['1', '500', '9999'])('the rate %s needs a unit', (text) => {
  expect(() => rateArgument.parse(text)).toThrow('needs a unit')
})

test.each(['500b', '500kb', '50mb', '10000'])('the rate %s is read like a size', (text) => {
  expect(rateArgument.parse(text)).toBe(sizeArgument.parse(text))
})
