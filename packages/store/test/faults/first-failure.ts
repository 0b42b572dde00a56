// Nobody reads the shrunk counterexample for a mutant.
import * as fc from 'fast-check'

fc.configureGlobal({ endOnFailure: true })
