// Stores the length of a needle in 12 bits: 5 bits of exponent and 7 bits of mantissa. The length is rounded up by less than 1 %.
// So one read gets the whole needle and hardly anything else.
const mantissaBits = 7
const mantissaSteps = 2 ** mantissaBits
const unitBytes = 8

/** Returns the smallest class whose size is at least `lengthBytes` (1 byte to 2 GiB). */
export function sizeClassOf(lengthBytes: number): number {
  const units = Math.ceil(lengthBytes / unitBytes)
  if (units < mantissaSteps) return units
  const exponent = 31 - Math.clz32(units) - mantissaBits
  // Rounding up may lead to the next exponent. The sum below is right in that case too.
  const steps = (units + (1 << exponent) - 1) >>> exponent
  return (exponent << mantissaBits) + steps
}

/** Returns the length in bytes for a class. */
export function sizeOfClass(sizeClass: number): number {
  const exponent = (sizeClass >>> mantissaBits) - 1
  if (exponent < 0) return sizeClass * unitBytes
  return ((mantissaSteps + (sizeClass & (mantissaSteps - 1))) << exponent) * unitBytes
}
