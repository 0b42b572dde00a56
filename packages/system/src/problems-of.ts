/** What zod found wrong with one value. */
export interface Issue {
  readonly path: readonly PropertyKey[]
  readonly message: string
}

/** Returns a line for each problem. It says where the problem is and what is wrong. `whole` is the name of the input itself. */
export function problemsOf({ issues }: { readonly issues: readonly Issue[] }, whole: string): string[] {
  return issues.map(({ path, message }) => `${path.join('.') || whole}: ${message}`)
}
