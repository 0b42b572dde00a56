// Reads a certificate and its key together, and checks them before they are used.
import { readRegularFile, reasonOfUnread } from '@backpack/system'
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { createSecureContext } from 'node:tls'

const pemBytesMax = 1024 * 1024

export interface CertificateFiles {
  readonly certFile: string
  readonly keyFile: string
}

/** In PEM format, as node:tls takes it. */
export interface Certificate {
  readonly cert: Buffer
  readonly key: Buffer
  /** When the certificate expires, in ms since 1970. */
  readonly endsAtMs: number
}

/** Rejects if a file cannot be read or key and certificate do not belong together. The message does not quote them. */
export async function readCertificate({ certFile, keyFile }: CertificateFiles): Promise<Certificate> {
  const [cert, key] = await Promise.all([readPem(certFile), readPem(keyFile)])
  let endsAtMs: number
  try {
    const parsed = new X509Certificate(cert)
    endsAtMs = Date.parse(parsed.validTo)
    createSecureContext({ cert, key })
    // OpenSSL accepts a key of another algorithm than the certificate's, and then fails every handshake.
    if (!parsed.checkPrivateKey(createPrivateKey(key)))
      throw new Error('The key belongs to another certificate')
  } catch (cause) {
    throw new Error(`${certFile} and ${keyFile} are not a certificate and its private key`, { cause })
  }
  return { cert, key, endsAtMs }
}

/** Rejects with a message that names the file and the reason. */
export async function readPem(file: string): Promise<Buffer> {
  try {
    return await readRegularFile(file, { bytesMax: pemBytesMax })
  } catch (cause) {
    throw new Error(`${file} cannot be read: ${reasonOfUnread(cause)}`, { cause })
  }
}
