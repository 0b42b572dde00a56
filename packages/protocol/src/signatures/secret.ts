// A token or key that logs, JSON and error messages never show. Only reveal() returns its text.
import { inspect } from 'node:util'

/** What is shown in place of a secret. */
export const secretMask = '********'

/** Straight quotes, and those that word processors make of them. */
const quoted = /^["'\u2018\u201c\u201e\u00ab].*["'\u2019\u201c\u201d\u00bb]$/u

export class Secret {
  readonly #text: string
  readonly #other: Secret | undefined

  /** While a secret is rotated, two are valid. `other` is accepted as well, but nothing is signed with it. */
  constructor(text: string, other?: Secret) {
    this.#text = text
    this.#other = other
  }

  /** This secret first. Whatever is signed with one of them is accepted. */
  get all(): readonly Secret[] {
    return this.#other === undefined ? [this] : [this, this.#other]
  }

  /** Whether it is enclosed in quotes. They are part of it, which may not be what was meant. */
  get isQuoted(): boolean {
    return quoted.test(this.#text)
  }

  /** Returns the text itself. It is meant for computing a signature, and for the place where the secret is stored. */
  reveal(): string {
    return this.#text
  }

  /** As parseSecret() reads it: this secret, and in a second line the other one. */
  revealAll(): string {
    return this.all.map((each) => each.reveal()).join('\n')
  }

  toString(): string {
    return secretMask
  }

  toJSON(): string {
    return secretMask
  }

  [inspect.custom](): string {
    return secretMask
  }
}
