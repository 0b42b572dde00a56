export { formatChecksum } from '@backpack/protocol'
