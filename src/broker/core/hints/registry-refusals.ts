/** Keeps the refusals of a schema registry that no later request has overtaken, and turns them into findings. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { likelyNames } from '../../../base/text/nearest-word.ts';
import {
  REGISTRY_REFUSALS_MAX,
  type RegistryEvent,
  type RegistryRefusal,
  type RegistryRequest,
} from '../../../protocol/libraries/registry-events.ts';
import { didYouMean, type Finding, TOPIC_TYPOS_MAX } from '../why/finding.ts';
import { formatName } from '../why/formatting.ts';
import { ENTRIES_MAX, keyOf } from './client-events.ts';

/** The error codes of Confluent Schema Registry. */
const SUBJECT_NOT_FOUND = 40401;
const VERSION_NOT_FOUND = 40402;
const SCHEMA_NOT_FOUND = 40403;

/** `likelySubject` is an existing subject of which the missing one looks like a misspelling. */
export type ListedRefusal = RegistryRefusal & { readonly likelySubject: string | null };

export class RegistryRefusals {
  private readonly subjects: RecentItems<string> = new RecentItems(ENTRIES_MAX);
  private readonly byKey: RecentItems<RegistryRefusal> = new RecentItems(REGISTRY_REFUSALS_MAX);

  add(event: RegistryEvent): void {
    if (event.kind === 'registryContinued') {
      this.byKey.delete(event.key);
      return;
    }
    const { newSubjects = [], ...refusal } = event;
    for (const subject of newSubjects) this.subjects.put(subject, subject);
    this.byKey.put(event.key, refusal);
  }

  /** Forgets the refusals, but not the subjects. */
  clear(): void {
    this.byKey.clear();
  }

  /** Returns the refusals, oldest first. */
  list(): ListedRefusal[] {
    const nearest = likelyNames(() => this.subjects.values(), TOPIC_TYPOS_MAX);
    return Array.from(this.byKey.values(), (it) => {
      const missing = it.errorCode === SUBJECT_NOT_FOUND ? it.request?.subject : null;
      // A client may have used the name of a topic, without the suffix of its subject.
      const likelySubject = missing
        ? (this.subjects.find(`${missing}-value`) ?? nearest(missing))
        : null;
      return { ...it, likelySubject };
    });
  }
}

/** The topic is the one that TopicNameStrategy implies. Another strategy leaves the subject, which may contain a test's name. */
export function registryFinding(refusal: ListedRefusal): Finding {
  const subject = refusal.likelySubject ?? refusal.request?.subject;
  const topic = subject?.replace(/^:\.[^:]*:|-(?:key|value)$/g, '');
  return { cause: 'registryRefusal', sentence: sentenceOf(refusal), ...(topic && { topic }) };
}

/** Identifies the problem. A user's failed logins are one, and so are the unknown ids in a topic's records. */
export function registryProblemOf({ key, request, user, errorCode }: RegistryRefusal): string {
  if (user !== undefined) return keyOf('registryLogin', user ?? '');
  if (request?.operation !== 'byId') return keyOf('registry', key);
  return keyOf('registryId', request.subject ?? '', errorCode);
}

/** Returns what an application's error quotes of a refusal. A status alone may also be that of another service. */
export function quotedPart(
  { request, status }: RegistryRefusal,
  error: string | null,
): 'subject' | 'status' | null {
  const words = error?.split(/[^\w.-]+|\.(?!\w)/) ?? [];
  // A subject without a suffix may be the name of a topic.
  const subject = request?.subject ?? '';
  if (/-(?:key|value)$/.test(subject) && words.includes(subject)) return 'subject';
  return words.includes(String(status)) ? 'status' : null;
}

function sentenceOf(refusal: ListedRefusal): string {
  const { request, user, status, errorCode, message, likelySubject } = refusal;
  if (user !== undefined || request === null) return loginText(user ?? null, status);
  const missing = (what: string): string =>
    `a client requested ${what}, which the schema registry did not have`;
  const subject = `subject ${formatName(request.subject ?? '')}`;
  if (request.operation === 'byId' && errorCode === SCHEMA_NOT_FOUND)
    return missing(`schema id ${formatName(request.id)}`);
  if (request.operation === 'lookup') {
    if (errorCode === SUBJECT_NOT_FOUND)
      return `${missing(subject)}${likelySubject ? `. ${didYouMean(likelySubject)}` : ': register its schema first'}`;
    if (errorCode === VERSION_NOT_FOUND)
      return missing(`version ${formatName(request.version ?? '')} of ${subject}`);
    if (errorCode === SCHEMA_NOT_FOUND)
      return `a client looked up a schema that matched no version of ${subject} in the schema registry`;
  }
  const code = `HTTP ${status}`;
  // The message for an unknown route begins with its status.
  const parts = message.startsWith(code) ? [message] : [code, message];
  const reason = parts.filter(Boolean).join(': ').replace(/\.$/, '');
  return `the schema registry refused ${requestText(request)} with ${reason}`;
}

function requestText(request: RegistryRequest): string {
  if (request.operation === 'byId') return `a request for schema id ${formatName(request.id)}`;
  const what = request.operation === 'register' ? 'a schema for' : 'a lookup in';
  return `${what} subject ${formatName(request.subject)}`;
}

function loginText(user: string | null, status: number): string {
  if (user === null)
    return 'the schema registry refused a client that sent no user name and password: it requires Basic authentication';
  const reason = status === 401 ? 'the user name or password is wrong' : 'it has no permitted role';
  return `the schema registry refused the login of user ${formatName(user)}: ${reason}`;
}
