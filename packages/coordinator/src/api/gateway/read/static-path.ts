// Finds the file below the root that a path names. Pure: links are checked when the file is opened.

/**
 * The segments of a decoded path, to be joined to the root. Undefined if a segment is empty, begins with a dot (so `.` and `..`,
 * too), or contains a backslash or a control character.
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
