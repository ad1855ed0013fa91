/** A value of a Compose file. It resolves anchors and variables when it is read, and knows its file and line. */
import { readFileSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { relative, resolve } from 'node:path';
import type * as Yaml from 'yaml';
import { loadPackage } from '../../../base/load-package.ts';
import { decodeText, InvalidTextError } from '../../../base/text/decode-text.ts';
import { UserError } from '../../../base/user-error.ts';
import { interpolate, type Variables } from './variables.ts';

const FILE_BYTES_MAX = 2 ** 20;
const REINDENTED_LINES_MAX = 100;

export type Scope = {
  /** The directory against which relative paths are resolved. */
  readonly directory: string;
  readonly variables: Variables;
};
type Entries = ReadonlyMap<string, YamlValue>;
type Parsed = { readonly document: Yaml.Document; readonly lineCounter: Yaml.LineCounter };
type Source = Scope &
  Parsed & {
    readonly name: string;
    /** The mappings that have been read. The value is null while a mapping's merge keys are being resolved. */
    readonly mappings: Map<unknown, Entries | null>;
  };

const yaml: typeof Yaml = loadPackage('yaml') as typeof Yaml;

export class YamlValue {
  readonly source: Source;
  private readonly node: Yaml.Node | null;
  private readonly offset: number;
  private readonly key: string;

  constructor(source: Source, given: unknown, key: string) {
    const node = yaml.isNode(given) ? given : null;
    this.source = source;
    this.key = key;
    this.offset = node?.range?.[0] ?? 0;
    const target = yaml.isAlias(node) ? node.resolve(source.document) : node;
    if (target === undefined) throw this.error('refers to an unknown anchor');
    this.node = target;
  }

  get where(): string {
    return `${this.source.name}:${this.source.lineCounter.linePos(this.offset).line}`;
  }

  /** Whether the value replaces those of earlier files, instead of being merged with them. */
  get replaces(): boolean {
    return this.isReset || this.node?.tag === '!override';
  }

  get isReset(): boolean {
    return this.node?.tag === '!reset';
  }

  get isNull(): boolean {
    return (
      this.node === null || this.isReset || (yaml.isScalar(this.node) && this.node.value === null)
    );
  }

  get isMapping(): boolean {
    return yaml.isMap(this.node);
  }

  get isList(): boolean {
    return yaml.isSeq(this.node);
  }

  error(predicate: string): UserError {
    return new UserError(`${this.where}: ${this.key} ${predicate}`);
  }

  text(): string {
    const { node } = this;
    if (this.isNull) return '';
    if (!yaml.isScalar(node)) throw this.error('must be a string');
    // Compose reads integers by the rules of YAML 1.1, with underscores and octal numbers.
    if (node.type === 'PLAIN' && node.tag === undefined && /^\d[\d_]*$/.test(node.source!))
      return String(BigInt(node.source!.replaceAll('_', '').replace(/^0(?=[0-7]+$)/, '0o')));
    return interpolate(String(node.value), this.source.variables, this.where);
  }

  /** Resolves a path of the host that this value contains. */
  path(text: string = this.text()): string {
    return resolve(this.source.directory, text.replace(/^~(?=$|[\\/])/, homedir));
  }

  /** Returns the items of a list. A single string counts as a list of one. */
  items(): YamlValue[] {
    if (this.isNull) return [];
    if (this.isMapping) throw this.error('must be a list');
    if (!yaml.isSeq(this.node)) return [this];
    return this.node.items.map((it) => new YamlValue(this.source, it, this.key));
  }

  entries(): Entries {
    const { node, source } = this;
    if (this.isNull) return new Map();
    if (!yaml.isMap(node)) throw this.error('must be a mapping');
    const known = source.mappings.get(node);
    if (known === null) throw this.error('merges a mapping into itself');
    if (known !== undefined) return known;
    source.mappings.set(node, null);
    const entries = new Map<string, YamlValue>();
    for (const pair of node.items) {
      const key = String(pair.key);
      const value = new YamlValue(source, pair.value, key);
      if (key !== '<<') entries.set(key, value);
      else
        for (const merged of value.isList ? value.items() : [value])
          for (const [name, it] of merged.entries()) if (!entries.has(name)) entries.set(name, it);
    }
    source.mappings.set(node, entries);
    return entries;
  }

  /** Returns the value as data that JSON can hold, with its anchors and variables resolved. */
  resolved(): unknown {
    if (this.isList) return this.items().map((it) => it.resolved());
    if (!this.isMapping) return this.text();
    return [...this.entries()].map(([key, it]) => [key, it.replaces, it.resolved()]);
  }

  get(key: string): YamlValue | undefined {
    return this.entries().get(key);
  }

  require(key: string): YamlValue {
    const value = this.get(key);
    if (value === undefined) throw this.error(`has no ${key}`);
    return value;
  }
}

/** Returns a path as messages show it. */
export function shownPath(path: string): string {
  return relative('.', path) || '.';
}

/** Reads a Compose file or an env file. `referrer` is the value that names it. */
export function readText(
  path: string,
  referrer?: YamlValue,
  decode: Variables['decode'] = decodeText,
): string {
  const refuse = (problem: string): UserError =>
    new UserError(`${referrer ? `${referrer.where}: ` : ''}${shownPath(path)} ${problem}`);
  if (path === '/dev/null') return '';
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw refuse('does not exist');
  if (!stats.isFile()) throw refuse('is not a file');
  if (stats.size > FILE_BYTES_MAX) throw refuse('exceeds 1 MiB');
  try {
    return decode(readFileSync(path)).replaceAll('\r\n', '\n');
  } catch (error) {
    throw error instanceof InvalidTextError ? refuse(`cannot be read: ${error.message}`) : error;
  }
}

/** Returns the documents of a file, which Compose merges like several files. */
export function readYamlFile(path: string, scope: Scope, referrer?: YamlValue): YamlValue[] {
  const name = shownPath(path);
  return parse(readText(path, referrer), name).map(
    (it) =>
      new YamlValue(
        { ...scope, ...it, name, mappings: new Map() },
        it.document.contents,
        'the file',
      ),
  );
}

/**
 * Compose accepts a quoted string or a bracketed list that continues on a line with too little indentation, which YAML
 * forbids. Such a line is indented further, which changes neither the value nor any line number.
 */
function parse(original: string, name: string): Parsed[] {
  let text = original;
  let firstError: UserError | undefined;
  for (let round = 0; round < REINDENTED_LINES_MAX; round++) {
    const lineCounter = new yaml.LineCounter();
    const options = { lineCounter, intAsBigInt: true, strict: false, prettyErrors: false };
    const documents = [...yaml.parseAllDocuments(text, options)];
    const [error] = documents.flatMap((it) => it.errors);
    if (error === undefined) return documents.map((document) => ({ document, lineCounter }));
    const [at] = error.pos;
    const { line } = lineCounter.linePos(at);
    firstError ??= new UserError(
      findNoBreakSpace(text, line, name) ?? `${name}:${line}: ${error.message}`,
    );
    if (!/^Missing closing|sufficiently indented/.test(error.message)) break;
    text = text.slice(0, at) + text.slice(at).replace(/\S/, `${' '.repeat(16)}$&`);
  }
  throw firstError;
}

/** Describes a no-break space in the indentation or after the key of the line with an error, or of a line next to it. */
function findNoBreakSpace(text: string, errorLine: number, name: string): string | null {
  const lines = text.split('\n');
  const line = [errorLine, errorLine - 1, errorLine + 1].find((it) =>
    /^ *(?:-|[\w.-]+:)? *\u00a0/.test(lines[it - 1] ?? ''),
  );
  if (line === undefined) return null;
  return `${name}:${line}: the line has a no-break space (U+00A0), as text from a web page often does: replace it with a space`;
}
