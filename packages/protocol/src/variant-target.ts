// How daemons request a variant from a store: an image that was made from one of its photos. docs/formats/sizes.md has the requests.

/** The key follows, then the name of the original as in every other target of a blob. */
export const variantsTarget = '/-/sizes/'
export const variantKeyPattern = /^[a-z0-9_.-]{1,64}$/
export const storedVariantBytesMax = 16 * 1024 * 1024
