/** Quotes an argument, if necessary, so that a shell reads it as one word. */
export function shellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** Quotes an argument, if necessary, for this system's shell. */
export function localWord(word: string): string {
  const quoted = shellWord(word);
  return process.platform === 'win32' && quoted !== word ? windowsWord(word) : quoted;
}

/** Quotes a path, if necessary, for this system's shell. */
export function pathWord(path: string): string {
  if (process.platform !== 'win32') return shellWord(path);
  return /^[\w:.~\\/-]+$/.test(path) ? path : windowsWord(path);
}

/** `cmd.exe` knows only double quotes. Backslashes are literal, except in front of a double quote. */
function windowsWord(word: string): string {
  return `"${word.replace(/(\\*)("|$)/g, (_, slashes, quote) => slashes + slashes + (quote && '\\"'))}"`;
}
