// What the private package @backpack/server uses. None of it is published under this name.
export { Replicator } from './replicator.js'
