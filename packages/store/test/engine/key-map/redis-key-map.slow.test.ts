// @module-tag redis
import { redisKeyMap, testKeyMap } from './key-map-contract.js'

testKeyMap('redis', redisKeyMap)
