// The internal parts of the store that the benchmark uses. They are bundled into the work folder before a run.
export {
  encodeBlock,
  encodeIndexHeader,
  encodeRecord,
} from '../../../../packages/store/src/engine/volume/index-format.js'
export { NameHash } from '../../../../packages/store/src/engine/key-map/name-hash.js'
export { TableKeyMap } from '../../../../packages/store/src/engine/key-map/table-key-map.js'
export { nodeDiskFiles } from '../../../../packages/store/src/engine/disk/disk-files.js'
export { needleLength } from '../../../../packages/store/src/engine/volume/needle-format.js'
export { indexFileName, volumeFileName } from '../../../../packages/store/src/engine/volume/volume-file.js'
export { encodeSuperblock, superblockBytes } from '../../../../packages/store/src/engine/volume/superblock.js'
export { Secret, signDaemonRequest } from '@backpack/protocol'
export * as oldServer from '../../../../test-cluster/src/helpers/old-server.js'
export { contentOf, VolumeBuilder } from '../../../../test-cluster/src/helpers/volume-builder.js'
