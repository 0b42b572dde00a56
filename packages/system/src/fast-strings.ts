/**
 * Call it after loading ioredis. That has a subclass of String, which makes V8 turn String.prototype into a dictionary. No string method
 * is then inlined anywhere in the process, and a loop over charCodeAt() takes five times as long. Enumerating an heir reverses that.
 */
export function restoreFastStrings(): void {
  for (const _ in Object.create(String.prototype)) break
}
