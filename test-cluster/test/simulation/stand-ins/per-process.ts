// The bundler wraps each module that keeps state with this, so that every simulated process has its own instance.
import { scheduler } from '../runtime/scheduler.js'

type Export = ((...args: unknown[]) => unknown) & (new (...args: unknown[]) => object)

/** Returns a stand-in for a function or class that the module exports. */
export function perProcess(evaluate: () => Record<string, Export>, name: string): unknown {
  const own = () => {
    const { modules } = scheduler.current
    if (!modules.has(evaluate)) modules.set(evaluate, evaluate())
    return (modules.get(evaluate) as Record<string, Export>)[name] as Export
  }
  return function (...args: unknown[]) {
    return new.target === undefined ? own()(...args) : new (own())(...args)
  }
}
