/** Quotes an argument, if necessary, so that a shell reads it as one word. */
export function shellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** Quotes an argument, if necessary, for this system's shell. `cmd.exe` knows only double quotes. */
export function localWord(word: string): string {
  const quoted = shellWord(word);
  if (process.platform !== 'win32' || quoted === word) return quoted;
  // Backslashes are literal, except in front of a double quote.
  return `"${word.replace(/(\\*)("|$)/g, (_, slashes, quote) => slashes + slashes + (quote && '\\"'))}"`;
}

/** Quotes a path, if necessary, for this system's shell. */
export function pathWord(path: string): string {
  if (process.platform !== 'win32') return shellWord(path);
  return /^[\w:.~\\/-]+$/.test(path) ? path : `"${path}"`;
}
