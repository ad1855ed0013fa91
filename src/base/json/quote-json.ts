/** Matches any character that `JSON.stringify` may escape. */
const ESCAPED = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;

/** Returns what `JSON.stringify` does, and is several times as fast for a short string. */
export function quoteJson(text: string): string {
  return ESCAPED.test(text) ? JSON.stringify(text) : `"${text}"`;
}
