/** Parses the parts that CREATE TABLE and ALTER TABLE share: columns, keys and character sets. */
import { type Column, TYPE_NAMES, typeOf } from './table.ts';
import { DdlError, phrases, type Tokens } from './tokens.ts';

export type KeyKind = 'primary' | 'unique';

/** `charsetName` is null for a column that takes the character set of its table. */
export type ColumnElement = { readonly column: Column; readonly key: KeyKind | null };

/** A key or a constraint. `key` is null unless it makes columns unique. */
export type KeyElement = {
  readonly key: KeyKind | null;
  readonly names: readonly string[];
  readonly allowsNull?: boolean;
};

type Draft = { -readonly [Name in keyof Column]: Column[Name] } & { key: KeyKind | null };

const KEY_STARTS =
  phrases(`CONSTRAINT, PRIMARY, UNIQUE, KEY, INDEX, FULLTEXT, SPATIAL, FOREIGN, CHECK, PERIOD FOR,
  VECTOR INDEX, VECTOR KEY`);
/** Attributes that affect neither the column's values nor its schema, without and with an argument. */
const FLAGS =
  phrases(`VISIBLE, INVISIBLE, VIRTUAL, STORED, PERSISTENT, ENFORCED, NOT ENFORCED, NOT SECONDARY,
  GENERATED ALWAYS, AS ROW START, AS ROW END, WITH SYSTEM VERSIONING, WITHOUT SYSTEM VERSIONING,
  MATCH FULL, MATCH PARTIAL, MATCH SIMPLE`);
const OPTIONS =
  phrases(`AS, CHECK, COMMENT, COLUMN_FORMAT, STORAGE, SRID, REF_SYSTEM_ID, ENGINE_ATTRIBUTE,
  SECONDARY_ENGINE_ATTRIBUTE`);
const REFERENCE_ACTIONS = ['RESTRICT', 'CASCADE', 'SET NULL', 'SET DEFAULT', 'NO ACTION'];
const NOW = ['CURRENT_TIMESTAMP', 'NOW', 'LOCALTIME', 'LOCALTIMESTAMP'];
/** Debezium's stand-in for a default of the current time. */
const EPOCH = '1970-01-01 00:00:00';
const CHARSET = ['CHARACTER SET', 'CHAR SET', 'CHARSET'];
const CHARSET_ALIASES: Readonly<Record<string, string>> = {
  ASCII: 'latin1',
  UNICODE: 'ucs2',
  BYTE: 'binary',
};

export function isAtKey(tokens: Tokens): boolean {
  return tokens.isAt(...KEY_STARTS);
}

export function parseKey(tokens: Tokens): KeyElement {
  if (tokens.accept('CONSTRAINT') && !isAtKey(tokens)) {
    tokens.accept('IF NOT EXISTS');
    tokens.name();
  }
  const word = tokens.accept('PRIMARY', 'UNIQUE');
  const names = word === undefined ? null : parseKeyColumns(tokens);
  tokens.skipItem();
  if (names === null) return { key: null, names: [] };
  return { key: word === 'PRIMARY' ? 'primary' : 'unique', names };
}

/** Reads the next list in parentheses. Returns null if a part of the key is an expression. */
export function parseKeyColumns(tokens: Tokens): string[] | null {
  while (!tokens.isAt('(')) tokens.next();
  const parts = tokens.list(() => {
    const name = tokens.isAt('(') ? null : tokens.name();
    tokens.skipItem();
    return name;
  });
  return parts.includes(null) ? null : (parts as string[]);
}

/** Reads a CHARACTER SET or COLLATE option if one follows, and returns the character set, which may be `default`. */
export function parseCharset(tokens: Tokens): string | undefined {
  const option = tokens.accept(...CHARSET, 'COLLATE');
  if (option === undefined) return undefined;
  tokens.accept('=');
  const [charset] = tokens.name().toLowerCase().split('_');
  // MariaDB has collations, such as uca1400_ai_ci, that apply to any Unicode character set.
  return option === 'COLLATE' && /^(uca\d+|default)$/.test(charset!) ? '' : charset!;
}

/** Consumes the options of a table or a database, and returns the character set among them, or the empty string. */
export function parseOptions(tokens: Tokens, ...ends: readonly string[]): string {
  let charset = '';
  while (!tokens.isAtEnd && !tokens.isAt(...ends)) {
    const found = parseCharset(tokens);
    if (found === undefined) tokens.skip();
    else charset = found || charset;
  }
  return charset;
}

export function parseColumn(tokens: Tokens): ColumnElement {
  const draft = parseType(tokens, tokens.name());
  while (!tokens.isAtEnd && !tokens.isAt(',', ')', 'FIRST', 'AFTER', 'PARTITION', 'REMOVE')) {
    if (!parseTypeAttribute(tokens, draft) && !parseValueAttribute(tokens, draft))
      skipAttribute(tokens);
  }
  const { key, ...column } = draft;
  return { column, key };
}

/** Reads what follows DEFAULT. The returned function gives its literal for the type of a column, if it is one. */
export function parseDefault(tokens: Tokens): (column: Column) => string | undefined {
  const { text, bits } = parseLiteral(tokens);
  return (column) => (typeOf(column).family === 'bit' ? bits : text);
}

/** `bits` is the meaning of the literal for a BIT column, and `text` for any other. */
function parseLiteral(tokens: Tokens): { readonly text?: string; readonly bits?: string } {
  const either = (text: string) => ({ text, bits: text });
  const sign = tokens.accept('-', '+') ?? '';
  if (tokens.isAt('(', 'NEXT VALUE FOR')) {
    if (tokens.accept('NEXT VALUE FOR')) skipQualifiedName(tokens);
    else tokens.skip();
    return {};
  }
  const isNow = tokens.isAt(...NOW);
  const { kind, text } = tokens.next();
  if (kind === 'number')
    return { text: sign + text, bits: /^\d+$/.test(text) ? BigInt(text).toString(2) : sign + text };
  if (kind === 'string') return either(restOfString(tokens, text));
  if (kind === 'word' && tokens.peek()?.kind === 'string') {
    // The word is a character set, a type such as DATE, or the letter of a bit or hexadecimal literal.
    const content = restOfString(tokens, tokens.next().text);
    return /^x$/i.test(text) ? {} : /^b$/i.test(text) ? { bits: content } : { text: content };
  }
  if (/^_/.test(text) && /^0[xb]/.test(tokens.peek()?.text ?? '')) tokens.next();
  if (tokens.isAt('(')) tokens.skip();
  return isNow ? either(EPOCH) : /^(true|false)$/i.test(text) ? either(text) : {};
}

/** Adjacent strings form one. */
function restOfString(tokens: Tokens, first: string): string {
  let content = first.slice(1, -1);
  while (tokens.peek()?.kind === 'string') content += tokens.next().text.slice(1, -1);
  return content;
}

function parseType(tokens: Tokens, name: string): Draft {
  if (tokens.isAt('INET4', 'INET6'))
    throw new DdlError(`the type ${tokens.name().toUpperCase()} is not supported`);
  const declared = tokens.expect('SERIAL', ...TYPE_NAMES);
  const typeName = declared === 'SERIAL' ? 'BIGINT UNSIGNED' : declared;
  const { family } = typeOf({ typeName });
  const draft: Draft = {
    ...{ name, typeName, optional: true, autoIncremented: false, enumValues: [], key: null },
    charsetName: /^N(ATIONAL|CHAR|VARCHAR)/.test(typeName) ? 'utf8' : null,
  };
  if (declared === 'SERIAL') makeSerial(draft);
  if (family === 'enum' || family === 'set') {
    draft.enumValues = tokens.list(() => {
      if (tokens.peek()?.kind !== 'string') throw tokens.unexpected();
      return tokens.next().text;
    });
    draft.length = family === 'enum' ? 1 : draft.enumValues.length * 2 - 1;
  } else if (tokens.isAt('(')) {
    [draft.length, draft.scale] = tokens.list(() => Number.parseInt(tokens.next().text, 10));
  }
  if (family === 'decimal') [draft.length, draft.scale] = [draft.length || 10, draft.scale ?? 0];
  if (family === 'bit') draft.length ??= 1;
  const words = new Set<string | undefined>();
  while (tokens.isAt('SIGNED', 'UNSIGNED', 'ZEROFILL')) words.add(tokens.next().text.toUpperCase());
  if (words.has('ZEROFILL')) draft.typeName += ' UNSIGNED ZEROFILL';
  else if (words.size > 0) draft.typeName += words.has('UNSIGNED') ? ' UNSIGNED' : ' SIGNED';
  return draft;
}

function makeSerial(draft: Draft): void {
  Object.assign(draft, { optional: false, autoIncremented: true, key: draft.key ?? 'unique' });
}

function parseTypeAttribute(tokens: Tokens, draft: Draft): boolean {
  if (tokens.accept('BINARY')) {
    draft.typeName += ' BINARY';
    return true;
  }
  const charset =
    parseCharset(tokens) ?? CHARSET_ALIASES[tokens.accept('ASCII', 'UNICODE', 'BYTE') ?? ''];
  if (charset) draft.charsetName ??= charset;
  return charset !== undefined;
}

function parseValueAttribute(tokens: Tokens, draft: Draft): boolean {
  if (tokens.accept('NOT NULL')) draft.optional = false;
  else if (tokens.accept('NULL')) draft.optional = true;
  else if (tokens.accept('DEFAULT')) draft.defaultValueExpression = parseDefault(tokens)(draft);
  else if (tokens.accept('AUTO_INCREMENT')) draft.autoIncremented = true;
  else if (tokens.accept('SERIAL DEFAULT VALUE')) makeSerial(draft);
  else if (tokens.accept('PRIMARY KEY', 'KEY'))
    Object.assign(draft, { key: 'primary', optional: false });
  else if (tokens.accept('UNIQUE KEY', 'UNIQUE')) draft.key ??= 'unique';
  else if (tokens.accept('ON UPDATE', 'ON DELETE')) {
    if (tokens.accept(...REFERENCE_ACTIONS)) return true;
    parseLiteral(tokens);
    draft.autoIncremented = true;
  } else return false;
  return true;
}

function skipAttribute(tokens: Tokens): void {
  if (tokens.accept(...FLAGS)) return;
  if (tokens.isAt('COMPRESSED')) throw new DdlError('compressed columns are not supported');
  if (tokens.accept('CONSTRAINT')) {
    if (!tokens.isAt('CHECK')) tokens.name();
  } else if (tokens.accept('REFERENCES')) {
    skipQualifiedName(tokens);
    if (tokens.isAt('(')) tokens.skip();
  } else {
    tokens.expect(...OPTIONS);
    tokens.accept('=');
    tokens.skip();
  }
}

function skipQualifiedName(tokens: Tokens): void {
  do tokens.name();
  while (tokens.accept('.'));
}
