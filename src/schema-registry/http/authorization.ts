/**
 * Authorizes changes to the registry by the brokers' topic ACLs. The ACLs of the topic `orders` govern the subjects
 * `orders-key` and `orders-value`, in any context. Any other subject, such as one from RecordNameStrategy, is treated
 * as a topic with the subject's name, so literal and prefixed ACLs can match it.
 */
import { type CallerAccess, isCallerAuthorized } from '../../client/caller-authorization.ts';
import { parseCredentials } from '../../http/basic-authentication.ts';
import type { Request } from '../../http/fastify.ts';
import { AclOperation } from '../../protocol/acl.ts';
import { RegistryError } from '../../schema/core/registry/registry-error.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import { parseSubject } from '../../schema/core/subject-name.ts';
import { aliasedSubject, subjectOf } from './routes.ts';

/** Confluent Schema Registry's code for a denied operation. */
const FORBIDDEN = 40301;
const OPERATIONS = {
  Write: AclOperation.WRITE,
  Delete: AclOperation.DELETE,
  AlterConfigs: AclOperation.ALTER_CONFIGS,
} as const;

/**
 * The ACL operation that a change requires, and the topic on which it is required. A null `topic` means the cluster.
 */
type Permission = { readonly operation: keyof typeof OPERATIONS; readonly topic: string | null };

/** Rejects with a 403 `RegistryError` unless the caller may make the change that `request` asks for. */
export async function authorizeChange(
  access: CallerAccess,
  view: RegistryView,
  request: Request,
): Promise<void> {
  const { operation, topic } = requiredPermission(view, request);
  const login = parseCredentials(request.headers.authorization);
  if (await isCallerAuthorized(access, login, OPERATIONS[operation], topic)) return;
  // Brokers report a caller's operations only if it may describe the resource, which AlterConfigs does not imply.
  const acls = operation === 'AlterConfigs' ? 'Describe and AlterConfigs ACLs' : `${operation} ACL`;
  const right = `the ${acls} on ${topic === null ? 'the cluster' : `topic ${topic}`}`;
  throw new RegistryError(FORBIDDEN, `User is denied this operation: it requires ${right}`);
}

function requiredPermission(view: RegistryView, request: Request): Permission {
  if (request.params['subject'] === undefined) return { operation: 'AlterConfigs', topic: null };
  const subject = subjectOf(request);
  if (!request.routeOptions.url!.startsWith('/subjects/')) {
    return { operation: 'AlterConfigs', topic: topicOf(subject) };
  }
  // The `/subjects/` routes resolve aliases, so authorize the subject that the alias points to.
  const topic = topicOf(aliasedSubject(view, subject));
  return { operation: request.method === 'DELETE' ? 'Delete' : 'Write', topic };
}

/**
 * Returns the topic whose ACLs govern a subject. Returns null for a whole context and for the global settings, which
 * require cluster ACLs.
 */
function topicOf(name: string): string | null {
  const { context, subject } = parseSubject(name);
  if (subject === '' || subject === '__GLOBAL' || context === '*') return null;
  return subject.replace(/(?<=.)-(?:key|value)$/, '');
}
