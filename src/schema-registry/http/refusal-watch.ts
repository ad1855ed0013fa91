/**
 * Reports the requests of serializers that the registry has refused, and the later requests that overtake a refusal. HTTP has
 * no client id, so a success counts only if it gives the refused client what it has asked for. Nothing else is reported.
 */
import { hash } from 'node:crypto';
import type { FastifyInstance } from 'fastify';
import { RecentItems } from '../../base/collections/recent-items.ts';
import { tryParseJson } from '../../base/json/try-parse.ts';
import { excerpt } from '../../base/text/excerpt.ts';
import type { Request } from '../../http/fastify.ts';
import {
  lookupKeyOf,
  REGISTRY_REFUSALS_MAX,
  type RegistryEventListener,
  type RegistryRequest,
  registryRequestKey,
} from '../../protocol/libraries/registry-events.ts';
import {
  describeCheck,
  explainMessages,
  parseRefusal,
} from '../../schema/core/compatibility-messages.ts';
import { hasSubject } from '../core/lookup.ts';
import { FORWARDED_HEADER } from './forward.ts';
import { isFromApplication, LoginWatch } from './login-watch.ts';
import type { RegistryPort } from './registry-port.ts';
import { registryRequestOf } from './request-kind.ts';
import { aliasedSubject } from './routes.ts';

const SUBJECT_NOT_FOUND = 40401;
const MESSAGE_CHARS_MAX = 300;

/** `wanted` is the schema or the version of the request, and `versionCount` that of its subject at the time. */
type OpenRefusal = { readonly wanted: unknown; readonly versionCount: number };

export function watchRefusals(
  app: FastifyInstance,
  registry: RegistryPort,
  report: RegistryEventListener,
): void {
  const watch = new RefusalWatch(registry, report);
  // The hook runs before the response is sent, so that a test which has seen the error finds its cause.
  app.addHook('onSend', (request, { statusCode }, payload, done) => {
    watch.onResponse(request as Request, statusCode, payload);
    done();
  });
}

class RefusalWatch {
  private readonly registry: RegistryPort;
  private readonly report: RegistryEventListener;
  private readonly logins: LoginWatch;
  private readonly open: RecentItems<OpenRefusal> = new RecentItems(REGISTRY_REFUSALS_MAX);
  private readonly namedSubjects: Set<string> = new Set();
  private scannedSubjectCount = 0;
  private hasRefused = false;

  constructor(registry: RegistryPort, report: RegistryEventListener) {
    this.registry = registry;
    this.report = report;
    this.logins = new LoginWatch(report);
  }

  onResponse(http: Request, status: number, payload: unknown): void {
    if (status < 400 && !this.hasRefused && !this.logins.hasSeenFailure) return;
    // The registry that has forwarded a request reports its result.
    if (!isFromApplication(http) || http.headers[FORWARDED_HEADER] !== undefined) return;
    if (status === 401) {
      this.logins.onRefused(http, status);
      return;
    }
    this.logins.onAdmitted(http);
    const request = registryRequestOf(http.method, http.url);
    if (request === null) return;
    if (status < 400) this.onSuccess(request, http);
    else this.onRefusal(request, http, status, errorOf(payload));
  }

  private onRefusal(
    request: RegistryRequest,
    http: Request,
    status: number,
    error: ErrorBody,
  ): void {
    const { error_code: errorCode = status, message = '' } = error;
    const key = registryRequestKey(request);
    if (request.operation === 'register') this.end(lookupKeyOf(request.subject));
    this.hasRefused = true;
    this.open.put(key, this.stateOf(request, http));
    this.report({
      kind: 'registryRefusal',
      ...{ key, request, status, errorCode },
      message: excerpt(explained(String(message)), MESSAGE_CHARS_MAX),
      ...(errorCode === SUBJECT_NOT_FOUND && { newSubjects: this.takeNewSubjects() }),
    });
  }

  private takeNewSubjects(): string[] {
    const { view } = this.registry;
    if (view.versionsBySubject.size === this.scannedSubjectCount) return [];
    this.scannedSubjectCount = view.versionsBySubject.size;
    const added: string[] = [];
    for (const subject of view.versionsBySubject.keys()) {
      if (this.namedSubjects.has(subject) || !hasSubject(view, subject, false)) continue;
      this.namedSubjects.add(subject);
      added.push(subject);
    }
    return added;
  }

  /** A registration that has added a version overtakes any refusal in its subject. One of an existing schema does not. */
  private onSuccess(request: RegistryRequest, http: Request): void {
    const isRegistration = request.operation === 'register';
    const keys = [registryRequestKey(request)];
    if (isRegistration) keys.push(lookupKeyOf(request.subject));
    for (const key of keys) {
      const refusal = this.open.find(key);
      if (refusal === undefined) continue;
      const { wanted, versionCount } = this.stateOf(request, http);
      if (wanted === refusal.wanted || (isRegistration && versionCount !== refusal.versionCount))
        this.end(key);
    }
  }

  private stateOf(request: RegistryRequest, { body }: Request): OpenRefusal {
    if (request.operation === 'byId') return { wanted: null, versionCount: 0 };
    const { view } = this.registry;
    const versions = view.versionsBySubject.get(aliasedSubject(view, request.subject));
    const schema = (body as { readonly schema?: unknown } | null | undefined)?.schema;
    const version = request.operation === 'lookup' ? request.version : null;
    return {
      wanted: typeof schema === 'string' ? hash('md5', schema) : version,
      versionCount: versions?.size ?? 0,
    };
  }

  private end(key: string): void {
    if (this.open.find(key) === undefined) return;
    this.open.delete(key);
    this.report({ kind: 'registryContinued', key });
  }
}

type ErrorBody = { readonly error_code?: number; readonly message?: unknown };

/** The body is not JSON if it comes from a proxy in front of the leader. */
function errorOf(payload: unknown): ErrorBody {
  return tryParseJson(String(payload)) ?? {};
}

/** Shortens the message for an incompatible schema, which quotes the whole old schema, to its reasons. */
function explained(message: string): string {
  const messages = parseRefusal(message)?.messages;
  if (messages === undefined) return message;
  return `it is incompatible with ${describeCheck(messages)}: ${explainMessages(messages, null).join('; ')}`;
}
