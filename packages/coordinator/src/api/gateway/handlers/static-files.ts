// Serves files below the configured root for all paths without a handler. It has no listings and no hidden files, and never
// leaves the root.
import { ClusterError } from '@backpack/protocol'
import type { FastifyPluginCallback } from 'fastify'
import { access, constants, lstat, realpath } from 'node:fs/promises'
import { join, relative, sep } from 'node:path'
import type { GatewayContext } from '../gateway-context.js'
import send from '@fastify/send'

interface FoundFile {
  readonly root: string
  /** Relative to the root. */
  readonly path: string
}

export const staticFiles: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  app.route({
    method: ['GET', 'HEAD'],
    url: '/static/',
    config: { access: 'everyone' },
    handler: async (request, reply) => {
      const { root } = context.config()
      if (root === undefined) throw new ClusterError('NOT_CONFIGURED', 'There is no root for files')
      const file = await findFile(root, request.target.path)
      if (file === undefined) throw noFile()
      const { root: realRoot, path } = file
      const result = await send(request.raw, encodePath(path), {
        root: realRoot,
        index: false,
        dotfiles: 'ignore',
        cacheControl: false,
      })
      const { statusCode, headers, stream } = result
      if (result.type !== 'file' && statusCode !== 304) {
        stream.destroy()
        throw errorResponseOf(statusCode, headers)
      }
      reply.header('X-Content-Type-Options', 'nosniff')
      return reply.code(statusCode).headers(headers).send(stream)
    },
  })
  done()
}

/** Follows links only if they stay below the root. */
async function findFile(root: string, path: string): Promise<FoundFile | undefined> {
  const segments = staticPathOf(path)
  if (segments === undefined) return undefined
  try {
    const realRoot = await realpath(root)
    const file = await realpath(join(realRoot, ...segments))
    const below = relative(realRoot, file)
    if (!file.startsWith(realRoot.endsWith(sep) ? realRoot : realRoot + sep)) return undefined
    await access(file, constants.R_OK)
    // Other kinds of files, such as pipes, may be endless or block the reader.
    return (await lstat(file)).isFile() ? { root: realRoot, path: below } : undefined
  } catch {
    // The file is missing or unreadable, or the name is invalid.
    return undefined
  }
}

/** Needed because send() decodes the path again. */
function encodePath(path: string): string {
  return `/${path.split(sep).map(encodeURIComponent).join('/')}`
}

function errorResponseOf(status: number, headers: Record<string, string>): ClusterError {
  if (status === 412)
    return new ClusterError('PRECONDITION_FAILED', 'The file is not the one that was expected')
  if (status !== 416) return noFile()
  const contentRange = headers['Content-Range']
  const details = contentRange === undefined ? {} : { headers: { 'Content-Range': contentRange } }
  return new ClusterError('RANGE_INVALID', 'The range lies outside of the file', details)
}

function noFile(): ClusterError {
  return new ClusterError('BLOB_MISSING', 'There is no such file')
}

/**
 * The segments of a decoded path, to be joined to the root. Undefined if a segment is empty, begins with a dot (so `.` and `..`,
 * too), or contains a backslash or a control character. Links are checked when the file is opened.
 */
export function staticPathOf(path: string): readonly string[] | undefined {
  const segments = path.split('/').slice(1)
  return segments.length > 0 && path.startsWith('/') && segments.every(isPlainSegment) ? segments : undefined
}

function isPlainSegment(segment: string): boolean {
  return (
    segment !== '' &&
    !segment.startsWith('.') &&
    !/[\\\u0000-\u001f\u007f]/.test(segment) &&
    segment.isWellFormed()
  )
}
