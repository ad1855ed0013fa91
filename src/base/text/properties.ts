import { decodeText, decodeUtf8OrLatin1, markedCharset } from './decode-text.ts';

/**
 * Decodes a properties file. Java reads Latin-1. Valid UTF-8 comes first here, so a path needs no Unicode escapes.
 * Throws an `InvalidTextError` if the bytes contradict their byte order mark.
 */
export function decodeProperties(bytes: Buffer): string {
  return markedCharset(bytes) === null ? decodeUtf8OrLatin1(bytes) : decodeText(bytes);
}

/**
 * Parses `server.properties` and `meta.properties` like java.util.Properties: comments, `=`, `:` or blanks as
 * separators, continuation lines and escapes. The last of duplicate keys wins.
 */
export function parseProperties(text: string): Map<string, string> {
  return new Map(listProperties(text).map(({ key, value }) => [key, value]));
}

export type Property = {
  readonly key: string;
  readonly value: string;
  /** The 1-based number of the line on which the property begins. */
  readonly lineNumber: number;
};

/** Returns the properties in file order, including duplicate keys. */
export function listProperties(text: string): Property[] {
  return logicalLines(text).map(({ line, lineNumber }) => {
    const keyEnd = findKeyEnd(line);
    const key = withoutEscapes(line.slice(0, keyEnd));
    const separator = /^[ \t\f]*[=:]?[ \t\f]*/.exec(line.slice(keyEnd))![0];
    return { key, value: withoutEscapes(line.slice(keyEnd + separator.length)), lineNumber };
  });
}

/**
 * Parses `text` as the value of a properties file entry: joins continuation lines and resolves escapes. Unlike in a
 * file, an unescaped line break is kept and does not end the value, so that PEM text can be passed unchanged.
 */
export function parsePropertyValue(text: string): string {
  const joined = text.replace(/\\(?:(\r\n?|\n)[ \t\f]*|[\s\S])/g, (sequence, lineBreak?: string) =>
    lineBreak === undefined ? sequence : '',
  );
  return withoutEscapes(joined.replace(/^[ \t\f]+/, ''));
}

type LogicalLine = { readonly line: string; readonly lineNumber: number };

/** Joins continuation lines, and drops comments and blank lines. */
function logicalLines(text: string): LogicalLine[] {
  const lines: LogicalLine[] = [];
  let pending: LogicalLine | null = null;
  const naturalLines = text.split(/\r\n|\r|\n/);
  for (const [at, natural] of naturalLines.entries()) {
    const line = natural.replace(/^[ \t\f]+/, '');
    if (pending === null && (line === '' || line.startsWith('#') || line.startsWith('!'))) continue;
    const lineNumber: number = pending?.lineNumber ?? at + 1;
    const before: string = pending?.line ?? '';
    pending = isContinued(line) ? { line: before + line.slice(0, -1), lineNumber } : null;
    if (pending === null) lines.push({ line: before + line, lineNumber });
  }
  if (pending !== null) lines.push(pending);
  return lines;
}

/** A line continues on the next if it ends with an odd number of backslashes. Each pair is an escaped backslash. */
function isContinued(line: string): boolean {
  let count = 0;
  while (line[line.length - 1 - count] === '\\') count++;
  return count % 2 === 1;
}

function findKeyEnd(line: string): number {
  for (let i = 0; i < line.length; i++) {
    const character = line[i]!;
    if (character === '\\') i++;
    else if ('=: \t\f'.includes(character)) return i;
  }
  return line.length;
}

const ESCAPES: { readonly [letter: string]: string } = { t: '\t', n: '\n', r: '\r', f: '\f' };

function withoutEscapes(text: string): string {
  return text.replace(/\\(u[0-9a-fA-F]{4}|[\s\S]|$)/g, (_, escaped: string) =>
    escaped.length === 5
      ? String.fromCharCode(Number.parseInt(escaped.slice(1), 16))
      : (ESCAPES[escaped] ?? escaped),
  );
}

const LETTERS: { readonly [character: string]: string } = {
  '\t': 't',
  '\n': 'n',
  '\r': 'r',
  '\f': 'f',
};

/**
 * Formats properties for `parseProperties`. Values are escaped only where necessary, to stay readable and searchable.
 */
export function propertiesText(properties: ReadonlyMap<string, string>): string {
  const escaped = (text: string): string => `\\${LETTERS[text] ?? text}`;
  const lines = [...properties].map(([key, value]) => {
    const keyText = key.replace(/[\\\t\n\r\f =:]|^[#!]/g, escaped);
    return `${keyText}=${value.replace(/[\\\t\n\r\f]|^ /g, escaped)}\n`;
  });
  return lines.join('');
}
