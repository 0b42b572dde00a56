import { join } from 'node:path'
import { runProgram } from '../store/servers/child.mjs'

/** Creates a self-signed certificate in `folder`. @param {string} folder */
export async function makeCertificate(folder) {
  const [certFile, keyFile] = [join(folder, 'cert.pem'), join(folder, 'key.pem')]
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=localhost'
  const more = ['-addext', 'subjectAltName=IP:127.0.0.1', '-out', certFile, '-keyout', keyFile]
  await runProgram('openssl', [...request.split(' '), ...more], 30_000)
  return { certFile, keyFile }
}
