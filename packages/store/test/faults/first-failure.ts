// Nobody reads the shrunk counterexample for a mutant.
import fc from 'fast-check'

fc.configureGlobal({ endOnFailure: true })
