// Puts TLS in front of an HTTP server. A new certificate is used without a restart. An invalid one is logged, and the previous
// one stays.
import { constants } from 'node:crypto'
import { realpath } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { createServer, DEFAULT_CIPHERS, type Server, type TLSSocket } from 'node:tls'
import { ClusterError, isShortage, messageOf } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { ServerLimits } from '../server-limits.js'
import { type Certificate, type CertificateFiles, readCertificate } from './certificate-files.js'
import { FileWatch } from './file-watch.js'

/** RFC 9325, 3.1.1 forbids older versions. */
const minVersion = 'TLSv1.2'
const fastestCipher = 'TLS_AES_128_GCM_SHA256'
/** Node prefers AES-256, while browsers prefer AES-128, which costs less CPU. A list from --tls-cipher-list keeps its order. */
const ciphers =
  DEFAULT_CIPHERS === constants.defaultCoreCipherList
    ? [...new Set([fastestCipher, ...DEFAULT_CIPHERS.split(':')])].join(':')
    : DEFAULT_CIPHERS
/** After a shortage has prevented a reload. */
const retryMs = 1_000

export interface TlsOptions {
  /** The current paths of certificate and key. */
  readonly files: () => CertificateFiles
  /** Whether a change of the files reloads them. False if the caller watches them itself. */
  readonly watchesFiles: boolean
}

export interface TlsListenerContext extends TlsOptions {
  readonly limits: ServerLimits
  readonly log: DaemonLog
}

interface Handshake {
  /** Ends a handshake that takes too long. */
  readonly timer: NodeJS.Timeout
  readonly proceed: (socket: TLSSocket) => void
}

export class TlsListener {
  readonly #context: TlsListenerContext
  readonly #server: Server
  /** Handshakes in progress, by connection. */
  readonly #handshakes = new Map<string, Handshake>()
  readonly #watch: FileWatch | undefined
  #certificate: Certificate
  #refused: string | undefined
  #last: Promise<void> = Promise.resolve()
  #retry: NodeJS.Timeout | undefined
  #closed = false

  private constructor(context: TlsListenerContext, certificate: Certificate) {
    this.#context = context
    this.#certificate = certificate
    this.#watch = context.watchesFiles ? new FileWatch(() => void this.reread(), context.log) : undefined
    const { cert, key } = certificate
    this.#server = createServer({ cert, key, minVersion, ciphers, ALPNProtocols: ['http/1.1'] })
    this.#server.on('secureConnection', (socket) => {
      const connection = connectionOf(socket)
      const handshake = this.#handshakes.get(connection)
      this.#endHandshake(connection)
      if (handshake === undefined) socket.destroy()
      else handshake.proceed(socket)
    })
    this.#server.on('tlsClientError', (_error, socket) => socket.destroy())
    this.#warnIfExpired()
  }

  /** Throws INVALID_OPTIONS if there is no valid certificate with its key. */
  static async open(context: TlsListenerContext): Promise<TlsListener> {
    const certificate = await readCertificate(context.files()).catch((cause: unknown) => {
      throw new ClusterError('INVALID_OPTIONS', messageOf(cause), { cause })
    })
    const listener = new TlsListener(context, certificate)
    await listener.#watchFiles()
    return listener
  }

  /** Begins the handshake of a connection. `proceed` gets the connection when it is done. */
  wrap(socket: Socket, proceed: (socket: TLSSocket) => void): void {
    const connection = connectionOf(socket)
    const timer = setTimeout(() => socket.destroy(), this.#context.limits.headersMs).unref()
    // A client that half-closes during the handshake is gone. The TLS socket inherits this setting from the connection.
    const { allowHalfOpen } = socket
    socket.allowHalfOpen = false
    const proceedOpen = (secured: TLSSocket) => {
      secured.allowHalfOpen = allowHalfOpen
      proceed(secured)
    }
    this.#handshakes.set(connection, { timer, proceed: proceedOpen })
    socket.on('close', () => this.#endHandshake(connection))
    this.#server.emit('connection', socket)
  }

  /** Reads certificate and key again. If they are valid, new connections use them. Never rejects. */
  reread(): Promise<void> {
    this.#last = this.#last.then(() => this.#reread())
    return this.#last
  }

  /** Leaves open connections alone. Idempotent. */
  async close(): Promise<void> {
    this.#closed = true
    clearTimeout(this.#retry)
    this.#watch?.close()
    await this.#last
  }

  async #reread(): Promise<void> {
    if (this.#closed) return
    clearTimeout(this.#retry)
    const { log, files } = this.#context
    await this.#watchFiles()
    try {
      const certificate = await readCertificate(files())
      this.#refused = undefined
      const { cert, key } = certificate
      if (!cert.equals(this.#certificate.cert) || !key.equals(this.#certificate.key)) {
        this.#server.setSecureContext({ cert, key, minVersion, ciphers })
        this.#certificate = certificate
        log.info({ ends: new Date(certificate.endsAtMs).toISOString() }, 'the certificate was reloaded')
        this.#warnIfExpired()
      }
    } catch (error) {
      // No further change of the files would trigger the reload.
      if (isShortage(error)) this.#retry = setTimeout(() => void this.reread(), retryMs).unref()
      const { message } = error as Error
      if (message !== this.#refused) {
        log.error({ problem: message }, 'the new certificate was rejected; the previous one stays in use')
      }
      this.#refused = message
    }
  }

  /** The files are often symbolic links into another directory, and either the link or its target can change. */
  async #watchFiles(): Promise<void> {
    if (this.#watch === undefined) return
    const { certFile, keyFile } = this.#context.files()
    const targets = await Promise.all([certFile, keyFile].map((file) => realpath(file).catch(() => file)))
    this.#watch.watch([certFile, keyFile, ...targets])
  }

  get isExpired(): boolean {
    return this.#certificate.endsAtMs <= Date.now()
  }

  #warnIfExpired(): void {
    const { endsAtMs } = this.#certificate
    if (!this.isExpired) return
    this.#context.log.warn({ ended: new Date(endsAtMs).toISOString() }, 'the certificate is no longer valid')
  }

  #endHandshake(connection: string): void {
    clearTimeout(this.#handshakes.get(connection)?.timer)
    this.#handshakes.delete(connection)
  }
}

/** The two addresses and ports that identify a TCP connection. A socket and the TLS socket around it have the same. */
function connectionOf({ remoteAddress, remotePort, localAddress, localPort }: Socket): string {
  return [remoteAddress, remotePort, localAddress, localPort].join(' ')
}
