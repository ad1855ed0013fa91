/** A record has a schema id but no context, so its schema is unknown if several contexts have its subject and that id. */
import { UserError } from '../../base/user-error.ts';
import { contextOf } from './subject-name.ts';

export function ambiguityText(id: number, subjects: readonly string[]): string {
  return `schema id ${id} is ambiguous: the subjects ${subjects.join(' and ')} have different schemas under it`;
}

export class AmbiguousIdError extends UserError {
  constructor(id: number, subjects: readonly string[]) {
    // URL parsers would remove the default context's name, a dot, if it had no colons.
    const paths = subjects.map((it) => `/contexts/:${contextOf(it)}:`).join(' or ');
    super(`${ambiguityText(id, subjects)}. Append ${paths} to the registry's URL`);
  }
}
