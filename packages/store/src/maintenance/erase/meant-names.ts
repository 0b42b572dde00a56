// Which stored names somebody may mean. People know an object by its URL, or by its bucket and key, and type that on another system than the
// one that stored it. Pure.
import {
  erasureRecordsFor,
  isBucketName,
  isNamespaceFor,
  namespaceInName,
  namespaceOf,
} from '@backpack/protocol'

export class MeantNames {
  /** As given, percent-decoded, without the host, and with composed or decomposed accents. */
  readonly #spellings: ReadonlySet<string>
  /** What is left of the spellings without a bucket or shard in front. */
  readonly #keys: readonly { readonly bucket: string; readonly key: string }[]
  readonly #inShards: readonly string[]
  /** Whether it means every object in a folder of a bucket. */
  readonly isFolder: boolean

  /** `stripping` names the buckets that strip leading slashes. */
  constructor(text: string, stripping: readonly string[] = []) {
    this.isFolder = text.endsWith('/')
    const path = text.replace(/^(?:https?:\/\/[^/]*|s3:\/)\//, '')
    const paths = [text, path.replace(/^\//, '')].flatMap((each) => [each, each.replace(/[?#].*/s, '')])
    const plain = paths.flatMap((each) => [each, decoded(each), decoded(each.replaceAll('+', ' '))])
    const spellings = plain.flatMap((each) => [each, each.normalize('NFC'), each.normalize('NFD')])
    this.#spellings = new Set(spellings)
    this.#inShards = spellings.flatMap((each) => /^\d+:(.+)/s.exec(each)?.[1] ?? [])
    this.#keys = spellings.flatMap((each) => {
      const [, bucket = '', key = ''] = /^([^/]+)\/(.+)/s.exec(each) ?? []
      if (stripping.includes(bucket)) return [key, key.replace(/^\/+/, '')].map((key) => ({ bucket, key }))
      return isBucketName(bucket) ? { bucket, key } : []
    })
  }

  /** A key without a bucket matches in every bucket. */
  matches(storedName: string): boolean {
    if (this.#spellings.has(storedName)) return true
    const namespace = namespaceInName(storedName)
    if (namespace === undefined) return this.#inShards.includes(storedName)
    const prefix = `-/b/${namespace}/`
    return storedName.startsWith(prefix) && this.matchesKey(namespace, storedName.slice(prefix.length))
  }

  matchesKey(namespace: string, key: string): boolean {
    return (
      this.#spellings.has(key) ||
      this.#spellings.has(`-/b/${namespace}/${key}`) ||
      this.#keys.some(
        (each) =>
          (this.isFolder ? key.startsWith(each.key) : key === each.key) &&
          isNamespaceFor(each.bucket, namespace),
      )
    )
  }

  /** Whether this is an erasure record that covers all that is meant. */
  isErasedBy(record: string): boolean {
    const namespace = namespaceInName(record) ?? ''
    const covers = (key: string) =>
      erasureRecordsFor(namespaceOf({ namespace }, 'photo') + key).includes(record)
    return this.#keys.some(({ bucket, key }) => isNamespaceFor(bucket, namespace) && covers(key))
  }

  /** Whether the text names one object in a shard, or an object or a folder in a bucket with one of these namespaces. A pattern does not. */
  namesObjectIn(namespaces: readonly string[], shards: readonly string[] | undefined): boolean {
    const [text = ''] = this.#spellings
    if (text.includes('*')) return false
    const isInShard =
      !this.isFolder &&
      this.#inShards.length > 0 &&
      (shards?.some((id) => new RegExp(`(?:^|/)${id}:`).test(text)) ?? true)
    const isNamed = (namespace: string) =>
      this.#keys.some(({ bucket }) => isNamespaceFor(bucket, namespace)) ||
      (!this.isFolder && [...this.#spellings].some((each) => namespaceInName(each) === namespace))
    return isInShard || namespaces.some(isNamed)
  }
}

function decoded(name: string): string {
  try {
    return decodeURIComponent(name)
  } catch {
    return name
  }
}
