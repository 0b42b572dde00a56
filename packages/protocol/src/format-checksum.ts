/** Eight hex digits, the form of a CRC-32 in every text and header. */
export function formatChecksum(checksum: number): string {
  return checksum.toString(16).padStart(8, '0')
}
