// What the plain listener and the one for S3 have served together, for the metrics.
import { ResponseCounts } from '@backpack/http-server'

export class ServedCounts {
  readonly responses = new ResponseCounts()
  readonly listeners = new Set<{ readonly connections: number }>()
  /** Where this coordinator serves S3 now, as an error message names it. */
  readonly s3Endpoints = new Set<string>()
  connectionsRefused = 0
  /** The requests for S3 and images that did not need node:http. */
  fastPathRequests = 0
  /** Photos, or ranges of them, that were sent since the start. */
  filesRead = 0
  /** The same for the image server, whose responses are not in the other counts. */
  imagesRead = 0
  /** Whether a listener has been opened that serves image variants. */
  servesVariants = false
  /** Whether the image configuration has an allow-list. */
  restrictsVariants = false

  get allowsAnyVariant(): boolean {
    return this.servesVariants && !this.restrictsVariants
  }

  get connections(): number {
    return [...this.listeners].reduce((sum, { connections }) => sum + connections, 0)
  }

  countPhotoResponse(method: string, status: number, isPhoto = true): void {
    this.responses.add(method, status)
    if (isPhoto && method === 'GET' && (status === 200 || status === 206)) this.filesRead++
  }
}
