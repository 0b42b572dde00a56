// What the private package @backpack/server uses. None of it is published under this name.
export { noteServerStart } from './repair/schedule/exited-coordinators.js'
export { Replicator } from './replicator.js'
