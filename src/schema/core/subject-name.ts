/**
 * Subjects and their contexts (QualifiedSubject of Confluent Schema Registry): `:.staging:orders-value` is the subject
 * `orders-value` in the context `.staging`. An unqualified subject is in the default context.
 */

export const DEFAULT_CONTEXT = '.';
/** The wildcard context: a subject prefix that starts with it matches all contexts. */
export const ALL_CONTEXTS = ':*:';

const CONTEXT_START = ':.';
/** A subject name that Confluent reserves for global permissions. */
const GLOBAL_SUBJECT = '__GLOBAL';

export type SubjectName = { readonly context: string; readonly subject: string };

export function parseSubject(name: string): SubjectName {
  if (name.startsWith(ALL_CONTEXTS)) {
    return { context: '*', subject: name.slice(ALL_CONTEXTS.length) };
  }
  if (!name.startsWith(CONTEXT_START)) return { context: DEFAULT_CONTEXT, subject: name };
  const end = name.indexOf(':', CONTEXT_START.length);
  if (end < 0) return { context: name.slice(1), subject: '' };
  return { context: name.slice(1, end), subject: name.slice(end + 1) };
}

export function contextOf(name: string): string {
  return parseSubject(name).context;
}

/** Returns the prefix of the context's subjects, which is empty for the default context. */
export function contextPrefix(context: string): string {
  return context === DEFAULT_CONTEXT ? '' : `:${context}:`;
}

/** Returns the canonical spelling of a subject: `:.:orders` becomes `orders`, and `:.staging` becomes `:.staging:`. */
export function normalizeSubject(name: string): string {
  const { context, subject } = parseSubject(name);
  return contextPrefix(context) + subject;
}

/** Resolves a subject that `parent` references. An unqualified name is in the context of `parent`. */
export function resolveSubjectName(parent: string, name: string): string {
  const { context, subject } = parseSubject(name);
  return contextPrefix(context === DEFAULT_CONTEXT ? contextOf(parent) : context) + subject;
}

/** Normalizes `staging`, `.staging` and `:.staging:` to `.staging`. Returns null for an invalid context name. */
export function normalizeContext(text: string): string | null {
  const name = text.replace(/^:/, '').replace(/:$/, '');
  if (name.includes(':')) return null;
  return name.startsWith('.') ? name : `.${name}`;
}

export function isValidSubject(name: string): boolean {
  return !/\p{Cc}/u.test(name) && parseSubject(name).subject !== GLOBAL_SUBJECT;
}
