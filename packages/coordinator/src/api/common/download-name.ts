// The header Content-Disposition for the parameter `dl`. Pure.

const fileNameLengthMax = 255
const imageExtension =
  /^\.(?:jpe?g|png|gif|webp|avif|hei[cf]|jxl|tiff?|bmp|ico|svg|dng|cr[23]|nef|arw|raf|rw2|orf)$/i

/** `stored` is the object's own header. Anybody may add `dl`, so its text names only a picture, which gets its true extension. */
export function attachmentOfOriginal(text: string, contentType: string, stored = ''): string {
  if (text !== '' && /^image\/(?:jpeg|png|gif|webp|avif|heic)$/.test(contentType))
    return attachmentNamed(text, contentType)
  return `attachment${/;.*/.exec(stored)?.[0] ?? ''}`
}

/** As in RFC 6266, with a plain name for clients that do not read the encoded one. */
export function attachmentNamed(text: string, contentType: string): string {
  if (text === '') return 'attachment'
  const name = withExtensionOf(contentType, text).replace(/[\p{Cc}\p{Cs}/\\]/gu, '_')
  const plain = name.replace(/[^ -~]|["%]/gu, '_')
  const encoded = encodeURIComponent(name).replace(/['()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16)}`)
  return `attachment; filename="${plain}"${plain === name ? '' : `; filename*=UTF-8''${encoded}`}`
}

/** A name without an extension stays as it is, because browsers add the right one. */
function withExtensionOf(contentType: string, text: string): string {
  const name = text.slice(0, fileNameLengthMax)
  const [given] = /\.[^.]*$/.exec(name) ?? []
  const extension = contentType.replace(/^.*\//, '.').replace('jpeg', 'jpg')
  if (given === undefined || given.toLowerCase().replace('jpeg', 'jpg') === extension) return name
  const stem = imageExtension.test(given) ? name.slice(0, -given.length) : name
  return stem.slice(0, fileNameLengthMax - extension.length) + extension
}
