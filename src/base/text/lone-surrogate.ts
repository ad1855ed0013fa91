/** Returns whether the text has half of a surrogate pair, which encoding as UTF-8 would replace with U+FFFD. */
export function hasLoneSurrogate(text: string): boolean {
  return /\p{Surrogate}/u.test(text);
}
