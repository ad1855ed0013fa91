/** A record has a schema id but no context, so its schema is unknown if several contexts have its subject and that id. */
import { UserError } from '../../base/user-error.ts';
import type { NamedSchema } from './parsed-schema.ts';
import { contextOf } from './subject-name.ts';

/** What one subject has under the id. `references` is the reason if the referenced schemas cannot be loaded. */
export type Candidate = {
  readonly subject: string;
  readonly schema: string;
  readonly references: readonly NamedSchema[] | string;
};

export type Ambiguity = {
  readonly text: string;
  readonly subjects: readonly string[];
  /** Whether the default context has the record's subject with the id. Confluent's deserializers then use that schema. */
  readonly hasDefault: boolean;
};

/** Returns null if all candidates for a record of `subject` decode it alike. */
export function findAmbiguity(
  id: number,
  subject: string,
  candidates: readonly Candidate[],
): Ambiguity | null {
  const contents = new Set(candidates.map((it) => JSON.stringify([it.schema, it.references])));
  if (contents.size < 2) return null;
  const subjects = candidates.map((it) => it.subject);
  const text = `schema id ${id} is ambiguous: the subjects ${subjects.join(' and ')} have different schemas under it`;
  return { text, subjects, hasDefault: subjects.includes(subject) };
}

export class AmbiguousIdError extends UserError {
  constructor({ text, subjects }: Ambiguity) {
    // URL parsers would remove the default context's name, a dot, if it had no colons.
    const paths = subjects.map((it) => `/contexts/:${contextOf(it)}:`).join(' or ');
    super(`${text}. Append ${paths} to the registry's URL`);
  }
}
