/** The encodings of a file that is neither UTF-8 nor UTF-16. Windows calls the second one ANSI. */
export type LegacyEncoding = 'latin1' | 'windows-1252';

/**
 * Decodes a text file as UTF-8, as UTF-16 with a byte order mark (written by PowerShell's `>`), or else as `legacy`.
 * Its default is the encoding of java.util.Properties.
 */
export function decodeText(bytes: Buffer, legacy: LegacyEncoding = 'latin1'): string {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return new TextDecoder('utf-16le').decode(bytes);
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return new TextDecoder('utf-16be').decode(bytes);
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    if (legacy === 'latin1') return bytes.toString('latin1');
    // Without `stream`, some Node releases decode Windows-1252 as Latin-1.
    return new TextDecoder(legacy).decode(bytes, { stream: true });
  }
}

/**
 * Returns the text of a file that Odradek or Apache Kafka wrote, with LF line endings and no byte order mark. Git, an
 * editor or Kafka on Windows may have chosen otherwise, which is no damage. A missing file has the empty text.
 */
export function storedText(bytes: Buffer | null): string {
  return bytes === null ? '' : decodeText(bytes).replaceAll('\r\n', '\n');
}
