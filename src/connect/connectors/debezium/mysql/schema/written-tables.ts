/** Finds the tables and views that an INSERT, REPLACE, LOAD, UPDATE or DELETE writes, apart from those that it only reads. */
import type { TableName } from '../../common/table-mapping.ts';
import { phrases, type Tokens } from './tokens.ts';

export type NameResolver = {
  /** Reads a table's name from the tokens. */
  tableName(): TableName;
  /** Returns false only if the table is known to lack the column. */
  mayHave(table: TableName, column: string): boolean;
};

/** `alias` is the word after the table's name, which may also be a keyword. */
type Reference = { readonly id: TableName; readonly alias: string | null };

const MODIFIERS = phrases('LOW_PRIORITY, HIGH_PRIORITY, DELAYED, QUICK, IGNORE, INTO');
const DERIVED_TABLES = phrases('( SELECT, ( WITH, ( TABLE, ( VALUES, LATERAL, JSON_TABLE (');
const TAILS = phrases('WHERE, ORDER BY, LIMIT, RETURNING');

/** If the statement is ambiguous, the result has every table that it may write. */
export function findWrittenTables(tokens: Tokens, names: NameResolver): TableName[] {
  // A common table expression is only read.
  if (tokens.accept('WITH')) while (!tokens.isAt('UPDATE', 'DELETE')) tokens.skip();
  const verb = tokens.expect('INSERT', 'REPLACE', 'LOAD', 'UPDATE', 'DELETE');
  if (verb === 'LOAD') while (!tokens.accept('INTO TABLE')) tokens.next();
  while (tokens.accept(...MODIFIERS));
  if (verb !== 'UPDATE' && verb !== 'DELETE') return [names.tableName()];
  const written = verb === 'UPDATE' ? updated(tokens, names) : deleted(tokens, names);
  return written.map(({ id }) => id);
}

function updated(tokens: Tokens, names: NameResolver): Reference[] {
  const references = readReferences(tokens, names, 'SET');
  tokens.expect('SET');
  const written = new Set<Reference>();
  do {
    const path = [tokens.name()];
    while (tokens.accept('.')) path.push(tokens.name());
    const [column, qualifier] = path.reverse();
    const matches = references.filter((it) =>
      qualifier === undefined ? names.mayHave(it.id, column!) : isCalled(it, qualifier),
    );
    for (const reference of matches.length > 0 ? matches : references) written.add(reference);
    while (!tokens.isAtEnd && !tokens.isAt(',', ...TAILS)) tokens.skip();
  } while (tokens.accept(','));
  return [...written];
}

function deleted(tokens: Tokens, names: NameResolver): Reference[] {
  const separator = tokens.accept('FROM') ? 'USING' : 'FROM';
  const targets = readReferences(tokens, names, separator, ...TAILS);
  if (!tokens.accept(separator)) return targets;
  const references = readReferences(tokens, names, ...TAILS);
  return targets.flatMap(({ id }) => {
    const matches = references.filter((it) => isCalled(it, id.name));
    return matches.length > 0 ? matches : references;
  });
}

function isCalled({ id, alias }: Reference, name: string): boolean {
  return [id.name, alias].some((it) => it?.toLowerCase() === name.toLowerCase());
}

/** Reads a list of tables and joins up to one of `ends`. */
function readReferences(tokens: Tokens, names: NameResolver, ...ends: string[]): Reference[] {
  const references: Reference[] = [];
  for (let expectsTable = true; !tokens.isAtEnd && !tokens.isAt(...ends); ) {
    if (tokens.accept(',', 'JOIN', 'STRAIGHT_JOIN')) expectsTable = true;
    else if (!expectsTable || tokens.isAt(...DERIVED_TABLES)) {
      tokens.skip();
      expectsTable = false;
    } else if (!tokens.accept('(', '{ OJ')) {
      const id = names.tableName();
      if (tokens.accept('PARTITION')) tokens.skip();
      tokens.accept('AS');
      const hasWord = !tokens.isAtEnd && ['word', 'name', 'string'].includes(tokens.peek()!.kind);
      references.push({ id, alias: hasWord ? tokens.peekName() : null });
      expectsTable = false;
    }
  }
  return references;
}
