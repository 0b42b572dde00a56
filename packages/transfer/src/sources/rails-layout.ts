// The paths of the disk service of Rails' Active Storage (`path_for` in its disk_service.rb). Pure.

/** `abcdef` is in `ab/cd/abcdef`, and `variants/abcdef/123` in `va/ri/variants/abcdef/123`. */
export function railsPathOf(key: string): string {
  const characters = Array.from(key)
  const folders = [characters.slice(0, 2), characters.slice(2, 4)]
  // A key may be short, or have a slash among these characters. The file system ignores the extra slashes.
  const names = folders.map((folder) => folder.join('').replaceAll('/', '')).filter((name) => name !== '')
  return [...names, key].join('/')
}

/** Undefined if Rails would store no key at this path. */
export function railsKeyOf(path: string): string | undefined {
  const segments = path.split('/')
  return [2, 1].map((folders) => segments.slice(folders).join('/')).find((key) => railsPathOf(key) === path)
}
