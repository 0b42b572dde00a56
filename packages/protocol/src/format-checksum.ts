/** Eight hex digits, as every text and header has a CRC-32. */
export function formatChecksum(checksum: number): string {
  return checksum.toString(16).padStart(8, '0')
}
