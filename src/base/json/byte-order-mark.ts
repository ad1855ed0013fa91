/** The mark in text that `decodeText` has not decoded, such as the JSON in a record. Browsers load this file too. */
export const BYTE_ORDER_MARK = '\ufeff';

export function withoutByteOrderMark(text: string): string {
  return text.charCodeAt(0) === 0xfeff ? text.slice(1) : text;
}
