import { expect, test } from 'vitest'
import { fromArgumentsOf2013 } from '../../src/cli/arguments-2013.js'

test.each([
  { args: ['d', 'h', '1'], gives: ['serve', 'd', '--host', 'h', '--port', '1', '--allow-unsigned'] },
  {
    args: ['d', '::1', '1', 'r', '2', '--durability', 'os'],
    gives: [
      'serve',
      'd',
      '--host',
      '::1',
      '--port',
      '1',
      '--allow-unsigned',
      '--redis',
      'r:2',
      '--durability',
      'os',
    ],
  },
  {
    args: ['d', 'h', '1', '::2'],
    gives: ['serve', 'd', '--host', 'h', '--port', '1', '--allow-unsigned', '--redis', '[::2]:6379'],
  },
  { args: ['list', 'a', 'b'], gives: ['list', 'a', 'b'] },
  { args: ['backup', 'a', 'b'], gives: ['backup', 'a', 'b'] },
  {
    args: ['backup', 'h', '1'],
    gives: ['serve', 'backup', '--host', 'h', '--port', '1', '--allow-unsigned'],
  },
  {
    args: ['status', 'h', '1'],
    gives: ['serve', 'status', '--host', 'h', '--port', '1', '--allow-unsigned'],
  },
  { args: ['key', 'h', '1'], gives: ['serve', 'key', '--host', 'h', '--port', '1', '--allow-unsigned'] },
  {
    args: ['bucket', 'h', '1', 'r'],
    gives: ['serve', 'bucket', '--host', 'h', '--port', '1', '--allow-unsigned', '--redis', 'r:6379'],
  },
  { args: ['key', 'create', '8080'], gives: ['key', 'create', '8080'] },
  { args: ['bucket', 'grow', '2024', '4', '5'], gives: ['bucket', 'grow', '2024', '4', '5'] },
  { args: ['generate', 'photos', '400'], gives: ['generate', 'photos', '400'] },
  { args: ['key', 'creat', 'app'], gives: ['key', 'creat', 'app'] },
  {
    args: ['d', 'create', '1'],
    gives: ['serve', 'd', '--host', 'create', '--port', '1', '--allow-unsigned'],
  },
  { args: ['d', 'h'], gives: ['d', 'h'] },
  { args: ['1', '2', '3', '4', '5', '6'], gives: ['1', '2', '3', '4', '5', '6'] },
  { args: ['--help'], gives: ['--help'] },
  { args: [], gives: [] },
])('$args is parsed as $gives', ({ args, gives }) => {
  expect(fromArgumentsOf2013(args, ['serve', 'list'])).toEqual(gives)
})
