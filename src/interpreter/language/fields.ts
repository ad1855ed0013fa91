/** The last steps of an expansion: field splitting at `IFS`, and pathname expansion over the container's files. */
import { resolve } from 'node:path/posix';
import { checkSize, pace } from '../limits.ts';
import { unsupported } from '../process.ts';
import { Glob, hasWildcard, PATTERN_CHARS_MAX } from './glob.ts';
import type { Context } from './shell-state.ts';
import { DEFAULT_IFS, lookUp } from './variables.ts';

/**
 * A part of an expanded word. `literal` text may have wildcards, `expanded` text is also split, and `quoted` text is
 * neither. The items of a list such as `$@` have a `break` between them in quotes, and otherwise a `gap`.
 * In an assignment, those two stand for their text. `none` is a quoted list without items.
 */
export type Piece = {
  readonly kind: 'quoted' | 'literal' | 'expanded' | 'break' | 'gap' | 'none';
  readonly text: string;
  /**
   * `list` comes from a list such as `$@`. In quotes, `joined` is all of `$*`, `separator` divides `${*:2}`, and `emptied` is
   * the empty result of an operator such as `${NAME##*}` or `${NAME:=}`. Bash keeps a mark for it (see case-words.ts).
   */
  readonly role?: 'list' | 'joined' | 'separator' | 'emptied';
};

export function textOf(pieces: readonly Piece[]): string {
  return pieces.map((it) => it.text).join('');
}

/**
 * Returns the pieces that a pair of double quotes stands for. They keep a field, unless they hold only a list without
 * items. `ifs` is that of a word that is split: if the quotes hold a list such as `$@`, Bash also splits at the separators
 * of a list such as `${*:2}`.
 */
export function inQuotes(pieces: readonly Piece[], ifs: string): Piece[] {
  const has = (role: Piece['role']): boolean => pieces.some((it) => it.role === role);
  const keepsField = ({ kind, text, role }: Piece): boolean =>
    text !== '' || (kind === 'quoted' && role !== undefined && role !== 'separator');
  const none: Piece = { kind: 'none', text: '', role: 'list' };
  if (ifs !== '' && has('list') && has('separator')) {
    const exposed = pieces
      .filter(keepsField)
      .map((it): Piece => (it.role === 'separator' ? { ...it, kind: 'expanded' } : it));
    const fields = split(exposed, ifs);
    if (fields.length === 0) return [none];
    return joinFields(fields, { kind: 'break', text: ' ', role: 'separator' });
  }
  const isNone = pieces.some((it) => it.kind === 'none') && !pieces.some(keepsField);
  return isNone ? [none] : [{ kind: 'quoted', text: '' }, ...pieces];
}

export function joinFields(fields: readonly Piece[][], between: Piece): Piece[] {
  return fields.flatMap((field, at): Piece[] => [
    ...(at > 0 ? [between] : []),
    ...(field.length > 0 ? field : [{ kind: 'quoted', text: '' } as const]),
  ]);
}

/** Returns a glob, or with `quote` another kind of pattern, in which the quoted pieces match themselves. */
export function patternOf(
  pieces: readonly Piece[],
  quote: (text: string) => string = quoteGlob,
): string {
  checkSize(textOf(pieces).length * 32);
  return pieces.map(({ kind, text }) => (kind === 'quoted' ? quote(text) : text)).join('');
}

function quoteGlob(text: string): string {
  return text.replace(/[-\\*?[\]!^(:#%]/g, '\\$&');
}

export function ifsOf({ shell }: Context): string {
  return lookUp(shell, 'IFS') ?? DEFAULT_IFS;
}

/** Returns the arguments that the pieces of one word stand for. `isLogged` says that they only go to the container's log. */
export async function fieldsOf(
  pieces: readonly Piece[],
  context: Context,
  isLogged: boolean = false,
): Promise<string[]> {
  const fields: string[] = [];
  const ifs = ifsOf(context);
  const isSplit = pieces.some((it) => it.kind === 'expanded' || it.role === 'list');
  for (const field of split(isSplit ? pieces.flatMap((it) => protect(it, ifs)) : pieces, ifs)) {
    // A long document in an unquoted variable often has brackets. It matches no file.
    const mayBeGlob =
      textOf(field).length <= PATTERN_CHARS_MAX / 2 &&
      field.some(({ kind, text }) => kind !== 'quoted' && /[*?[]/.test(text));
    const pattern = mayBeGlob ? patternOf(field) : '';
    const paths = hasWildcard(pattern) ? await findPaths(pattern, context, isLogged) : null;
    if (paths?.length || (paths && context.shell.options.has('nullglob')))
      for (const path of paths) fields.push(path);
    else fields.push(textOf(field));
    checkSize(0, fields.length);
  }
  return fields;
}

/** In a word that it splits, Bash quotes the literal characters of `IFS`, which then have no meaning in a glob. */
function protect(piece: Piece, ifs: string): Piece[] {
  if (piece.kind !== 'literal') return [piece];
  return (piece.text.match(/[-*?[\]!^:]|[^-*?[\]!^:]+/g) ?? []).map((text) => ({
    kind: text.length === 1 && ifs.includes(text) ? 'quoted' : 'literal',
    text,
  }));
}

/** Blanks of `IFS` only end a field. Any other character of it also ends an empty one, and absorbs the blanks around it. */
export function split(pieces: readonly Piece[], ifs: string): Piece[][] {
  const fields: Piece[][] = [];
  const set = [...new Set(ifs)].map((it) => `\\u{${it.codePointAt(0)!.toString(16)}}`).join('');
  const blanks = [...new Set(ifs)].filter(isBlank).join('');
  const token = new RegExp(`([${blanks}]+)|([${set}])|[^${set}]+`, 'gu');
  let field: Piece[] | null = null;
  let isAfterBlank = false;
  const end = (): void => {
    checkSize(0, fields.push(field ?? []));
    field = null;
  };
  const append = (piece: Piece): void => {
    field ??= [];
    field.push(piece);
    isAfterBlank = false;
  };
  for (const piece of pieces) {
    const { kind } = piece;
    if (kind === 'quoted' || kind === 'literal') append(piece);
    else if (kind === 'break' || (kind === 'gap' && ifs === '')) {
      if (field !== null) end();
    } else
      for (const [text, blank, mark] of (kind === 'gap' ? ifs[0]! : piece.text).matchAll(token)) {
        if (blank === undefined && mark === undefined) append({ kind, text });
        else if (field !== null || (mark !== undefined && !isAfterBlank)) {
          end();
          isAfterBlank = blank !== undefined;
        } else if (mark !== undefined) isAfterBlank = false;
      }
  }
  if (field !== null) end();
  return fields;
}

export function isBlank(character: string): boolean {
  return /^[ \t-\r]$/.test(character);
}

/** Returns whether a pattern would also find files of the real image. */
function findsImageFiles(components: readonly string[], context: Context): boolean {
  const { system } = context.machine;
  let directory = '';
  for (const component of components) {
    const glob = new Glob(component);
    if (glob.literal === null)
      return system.mayMatchFile(resolve(context.directory, directory), (it) => glob.matches(it));
    directory += `${glob.literal}/`;
  }
  return false;
}

async function findPaths(pattern: string, context: Context, isLogged: boolean): Promise<string[]> {
  const { machine, directory, signal } = context;
  const { paths } = machine.files;
  const namesIn = (prefix: string): Set<string> => {
    const root = resolve(directory, prefix).replace(/\/?$/, '/');
    const inside = paths.filter((it) => it.startsWith(root));
    return new Set(inside.map((it) => it.slice(root.length).split('/', 1)[0]!));
  };
  const components = pattern.split('/');
  if (findsImageFiles(components, context)) {
    // A banner such as `echo *** done ***` is harmless, whatever it prints.
    if (!isLogged) throw unsupported(pattern);
    context.log?.(`odradek: in the real image, the unquoted ${pattern} prints names of files\n`);
    return [];
  }
  let found = [''];
  for (const [at, component] of components.entries()) {
    const isLast = at === components.length - 1;
    const next: string[] = [];
    for (const prefix of found) {
      await pace(signal);
      const names = at === 0 && component === '' ? [''] : matchNames(component, namesIn(prefix));
      for (const name of names) next.push(prefix + name + (isLast ? '' : '/'));
    }
    found = next;
  }
  return found.sort();
}

/** `names` is empty unless they are those of a directory. */
function matchNames(component: string, names: ReadonlySet<string>): string[] {
  if (names.size === 0) return [];
  const glob = new Glob(component);
  const { literal } = glob;
  if (literal !== null) return /^\.{0,2}$/.test(literal) || names.has(literal) ? [literal] : [];
  const hidden = /^\\?\./.test(component) ? /^\.$/ : /^\./;
  return [...names].filter((it) => !hidden.test(it) && glob.matches(it));
}
