/** Shortens a user's text for an error message. */
export function excerpt(text: string, charsMax: number = 100): string {
  return text.length <= charsMax ? text : `${text.slice(0, charsMax)}…`;
}
