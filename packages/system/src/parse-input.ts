/** What zod found wrong with one value. */
export interface Issue {
  readonly path: readonly PropertyKey[]
  readonly message: string
}

/** Returns a line for each problem. It says where the problem is and what is wrong. `whole` is the name of the input itself. */
export function problemsOf({ issues }: { readonly issues: readonly Issue[] }, whole: string): string[] {
  return issues.map(({ path, message }) => `${path.join('.') || whole}: ${message}`)
}

/** What is needed of a zod schema. */
interface Schema<Value> {
  safeParse(value: unknown): { success: true; data: Value } | { success: false; error: { issues: Issue[] } }
}

/** Throws INVALID_OPTIONS, as an error of the caller's package, with all problems at once, each with its path. */
export function parseOptions<Value>(
  schema: Schema<Value>,
  options: unknown,
  CodedError: new (code: 'INVALID_OPTIONS', message: string, details: { problems: string[] }) => Error,
): Value {
  const parsed = schema.safeParse(options)
  if (parsed.success) return parsed.data
  const problems = problemsOf(parsed.error, 'options')
  throw new CodedError('INVALID_OPTIONS', `Options not accepted: ${problems.join('; ')}`, { problems })
}

/** Undefined if the text is not JSON. The parser's error is dropped, because it quotes the text, which may hold secrets. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
