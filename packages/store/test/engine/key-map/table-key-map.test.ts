import { tableKeyMap, testKeyMap } from './key-map-contract.js'

testKeyMap('table', tableKeyMap)
