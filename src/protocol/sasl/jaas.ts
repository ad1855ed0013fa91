/**
 * Parses JAAS login modules, both in a `sasl.jaas.config` value
 * (`org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="secret";`, JaasConfig) and in the file
 * that `java.security.auth.login.config` points to, which has named contexts (`KafkaServer { … };`).
 */

export type LoginModule = {
  /** The Java class name of the login module. */
  readonly name: string;
  readonly options: ReadonlyMap<string, string>;
};

/** Thrown for an invalid JAAS config. The message never contains an option value, because most are passwords. */
export class JaasError extends Error {}

type Token = { readonly kind: 'word' | 'text' | 'sign'; readonly value: string };

const AN_OPTION =
  'the name of an option (a value with more than letters, digits, _, - and . needs quotes)';
const CONTROL_FLAGS: readonly string[] = ['REQUIRED', 'REQUISITE', 'SUFFICIENT', 'OPTIONAL'];

/** Parses a `sasl.jaas.config` value, which must contain exactly one login module. */
export function parseJaasConfig(text: string): LoginModule {
  const tokens = new Tokens(text);
  const modules: LoginModule[] = [];
  while (!tokens.isAtEnd) modules.push(readModule(tokens));
  const [module] = modules;
  if (module === undefined) throw new JaasError('Login module not specified in JAAS config');
  if (modules.length === 1) return module;
  throw new JaasError(
    `JAAS config property contains ${modules.length} login modules, should be 1 module`,
  );
}

/** Parses a JAAS file and returns the login modules by context name. */
export function parseJaasFile(text: string): ReadonlyMap<string, readonly LoginModule[]> {
  const tokens = new Tokens(text);
  const contexts = new Map<string, readonly LoginModule[]>();
  while (!tokens.isAtEnd) {
    const name = tokens.takeName('the name of a context');
    if (contexts.has(name)) throw new JaasError(`duplicate JAAS context ${name}`);
    tokens.demand('{', `after the context's name ${name}`);
    const modules: LoginModule[] = [];
    while (!tokens.takeIf('}')) modules.push(readModule(tokens));
    tokens.demand(';', `after the context ${name}`);
    contexts.set(name, modules);
  }
  return contexts;
}

/** Formats a login module as a `sasl.jaas.config` value that both `parseJaasConfig` and Java can read. */
export function jaasConfigText({ name, options }: LoginModule): string {
  const pairs = [...options].map(([key, value]) => ` ${quoted(key)}=${quoted(value)}`);
  return `${name} required${pairs.join('')};`;
}

function quoted(text: string): string {
  if (/^[A-Za-z][A-Za-z0-9_]*$/.test(text)) return text;
  const escaped = text.replace(/["\\]/g, '\\$&').replace(/\n/g, '\\n').replace(/\r/g, '\\r');
  return `"${escaped}"`;
}

/**
 * Returns the JAAS config text with each option value replaced by `other(option, value)`, padded with spaces to the
 * same length in bytes. A replacement must not be longer than the original, and `parseJaasConfig` must be able to read
 * it. Comments are replaced with spaces, because they may contain secrets.
 */
export function mapJaasOptionValues(
  text: string,
  other: (option: string, value: string) => string,
): string {
  let name = '';
  let isValue = false;
  return text.replace(TOKEN, (found: string, ...groups: readonly (string | undefined)[]) => {
    const [double, , single, , word, sign] = groups;
    const quoted = double ?? single;
    const value = quoted === undefined ? word : withoutEscapes(quoted);
    let replaced = found.startsWith('/') ? '' : found;
    if (value !== undefined) {
      const next = isValue ? other(name, value) : value;
      if (next !== value) replaced = quoted === undefined ? next : `"${next}"`;
      name = value;
    }
    if (value !== undefined || sign !== undefined) isValue = sign === '=';
    return replaced + ' '.repeat(Buffer.byteLength(found) - Buffer.byteLength(replaced));
  });
}

function readModule(tokens: Tokens): LoginModule {
  const name = tokens.takeName('a login module');
  const flag = tokens.takeName('Login module control flag');
  if (!CONTROL_FLAGS.includes(flag.toUpperCase())) {
    throw new JaasError(`Invalid login module control flag '${flag}' in JAAS config`);
  }
  const options = new Map<string, string>();
  while (!tokens.takeIf(';')) {
    if (tokens.isAtEnd) throw new JaasError('JAAS config entry not terminated by semi-colon');
    const key = tokens.takeName(AN_OPTION);
    const value = tokens.takeIf('=') ? tokens.takeValue() : null;
    if (value === null) {
      throw new JaasError(`Value not specified for key '${key}' in JAAS config`);
    }
    options.set(key, value);
  }
  return { name, options };
}

class Tokens {
  private readonly tokens: readonly Token[];
  private position: number;

  constructor(text: string) {
    this.tokens = tokensOf(text);
    this.position = 0;
  }

  get isAtEnd(): boolean {
    return this.position === this.tokens.length;
  }

  takeIf(sign: string): boolean {
    const next = this.tokens[this.position];
    if (next?.kind !== 'sign' || next.value !== sign) return false;
    this.position++;
    return true;
  }

  demand(sign: string, where: string): void {
    if (!this.takeIf(sign)) throw new JaasError(`expected '${sign}' ${where} in JAAS config`);
  }

  takeName(what: string): string {
    const next = this.takeValue();
    if (next === null) throw new JaasError(`${what} not specified in JAAS config`);
    return next;
  }

  /** Consumes and returns the next word or quoted string, or returns null if the next token is neither. */
  takeValue(): string | null {
    const next = this.tokens[this.position];
    if (next === undefined || next.kind === 'sign') return null;
    this.position++;
    return next.value;
  }
}

const TOKEN = new RegExp(
  [
    /\s+/,
    /\/\*[\s\S]*?(?:\*\/|$)/,
    /\/[^\n]*/,
    // A quoted string cannot span lines.
    /"((?:\\[\s\S]|[^"\\\r\n])*)("?)/,
    /'((?:\\[\s\S]|[^'\\\r\n])*)('?)/,
    /([\p{L}\p{N}_$.*-]+)/u,
    /([\s\S])/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gu',
);

/** Splits the text into tokens like java.io.StreamTokenizer, except that numbers are treated as words. */
function tokensOf(text: string): Token[] {
  const tokens: Token[] = [];
  for (const [, double, doubleEnd, single, singleEnd, word, sign] of text.matchAll(TOKEN)) {
    const quoted = double ?? single;
    if (quoted !== undefined) {
      if ((doubleEnd ?? singleEnd) === '') {
        throw new JaasError('unterminated quoted value in JAAS config');
      }
      tokens.push({ kind: 'text', value: withoutEscapes(quoted) });
    } else if (word !== undefined) tokens.push({ kind: 'word', value: word });
    else if (sign !== undefined) tokens.push({ kind: 'sign', value: sign });
  }
  return tokens;
}

const ESCAPES: { readonly [letter: string]: string } = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

function withoutEscapes(quoted: string): string {
  return quoted.replace(/\\([0-3]?[0-7]{1,2}|[\s\S])/g, (_, escaped: string) =>
    /^[0-7]/.test(escaped)
      ? String.fromCharCode(Number.parseInt(escaped, 8))
      : (ESCAPES[escaped] ?? escaped),
  );
}
