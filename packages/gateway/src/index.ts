export { accessDenied, checkAccess, isPersonal, mayAccess } from './access/check-access.js'
export { checkPlainAccess, checkPlainRead, mayWritePlainly, plainRights } from './access/plain-access.js'
export { readCredentials } from './access/read-credentials.js'
export { withoutSignature } from './access/without-signature.js'
export {
  type Fetched,
  GatewayClient,
  type GatewayClientOptions,
  type LinkOptions,
  type Uploaded,
  type UploadOptions,
} from './client/gateway-client.js'
export { type LinkRequest, signLink } from './client/sign-link.js'
export { isOverlapping, parseListenAddress } from './config/listen-address.js'
export { LiveConfig } from './config/live-config.js'
export { parseConfigText, readConfigText } from './config/read-config-file.js'
export type { GatewayBody, GatewayCoordinator, GatewayUpload } from './gateway-context.js'
export { type GatewayDoor, type GatewayListening, startGateway } from './start-gateway.js'
