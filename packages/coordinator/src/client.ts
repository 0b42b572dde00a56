export { ClusterError, codeOf } from '@backpack/protocol'
export {
  type Fetched,
  GatewayClient,
  type GatewayClientOptions,
  type LinkOptions,
  type Uploaded,
  type UploadOptions,
} from './client/gateway-client.js'
export { type ImageParameters, imageUrl, type ImageUrlOptions } from './client/image-url.js'
export { type LinkRequest, signLink } from './client/sign-link.js'
