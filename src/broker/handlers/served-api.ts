/**
 * One API that this node serves: its codecs, handler, authorization rule and listeners. `Ports` is the handler's
 * dependencies.
 */
import type { Api, Forwardable, WithErrorResponse } from '../../protocol/api.ts';
import { apis as knownApis } from '../../protocol/api-keys.ts';
import type { RequestContext } from '../connections/request-context.ts';
import type { ApiError } from '../core/controller/api-error.ts';
import type { RequestRule } from '../security/authorization/request-rules.ts';

type ListenerKind = 'broker' | 'controller';

export type ServedApi<Ports> = Api<object, object> &
  Forwardable & {
    readonly handle: Handler<Ports, object>;
    /** An optional check before the request is handled or forwarded. It returns an error response, or null to proceed. */
    readonly refuse: Precheck<Ports, object> | null;
    readonly rule: RequestRule;
    /** Null only for an API that has no cluster rule and is not forwardable. */
    readonly errorResponse: ErrorResponse<object, object> | null;
    readonly listeners: readonly ListenerKind[];
    /** Whether only the active controller handles the API, so that brokers forward it for their clients (KIP-590). */
    readonly isForwardable: boolean;
  };

type Handler<Ports, Request> = (broker: Ports, context: RequestContext, request: Request) => void;

/**
 * Builds the response to a request that a cluster rule denies, or that cannot be forwarded (`getErrorResponse` of Apache
 * Kafka's requests).
 */
type ErrorResponse<Request, Response> = (error: ApiError, request: Request) => Response;

type Precheck<Ports, Request> = (
  broker: Ports,
  context: RequestContext,
  request: Request,
) => object | null;

/**
 * Builds the entry for one API in a table of served APIs. ApiVersions advertises a listed API in every version that
 * `protocol/schema/apis.table` has as implemented, so add an API only when its handler supports them all.
 *
 * An API that has a cluster rule or is forwardable needs an error response. The overloads require `errorResponse` if none
 * is generated. Pass it also if Apache Kafka's differs from the generated one, as when it echoes the request's topics.
 */
export function serve<Ports, Request extends object, Response extends object>(
  api: Api<Request, Response> & { readonly throttleTimeFirstSince?: never },
  handle: Handler<Ports, Request>,
  rule: 'byHandler' | 'unrestricted',
): ServedApi<Ports>;
export function serve<Ports, Request extends object, Response extends object>(
  api: Api<Request, Response> & WithErrorResponse<Response>,
  handle: Handler<Ports, Request>,
  rule: RequestRule,
): ServedApi<Ports>;
export function serve<Ports, Request extends object, Response extends object>(
  api: Api<Request, Response>,
  handle: Handler<Ports, Request>,
  rule: RequestRule,
  errorResponse: NoInfer<ErrorResponse<Request, Response>>,
): ServedApi<Ports>;
// This is the only place where message types are erased. It is safe because the codec reads the type that the handler
// takes.
export function serve<Ports>(
  api: Api<object, object> & Partial<WithErrorResponse<object>>,
  handle: Handler<Ports, object>,
  rule: RequestRule,
  errorResponse: ErrorResponse<object, object> | null = api.errorResponse ?? null,
): ServedApi<Ports> {
  const { listeners, forwardable: isForwardable } = knownApis[api.key]!;
  const defaults = { refuse: null, throttleTimeFirstSince: Infinity };
  return { handle, rule, listeners, isForwardable, ...defaults, ...api, errorResponse };
}

/** Restricts an entry to one kind of listener, for an API that brokers and controllers serve differently. */
export function onlyOn<Ports>(listener: ListenerKind, api: ServedApi<Ports>): ServedApi<Ports> {
  return { ...api, listeners: [listener] };
}

/**
 * Like `serve`, with a check that can reject a request first. `refuse` returns the error response, or null to proceed.
 */
export function serveWithPrecheck<Ports, Request extends object, Response extends object>(
  refuse: Precheck<Ports, Request>,
  api: Api<Request, Response>,
  handle: Handler<Ports, Request>,
  rule: RequestRule,
  errorResponse: NoInfer<ErrorResponse<Request, Response>>,
): ServedApi<Ports> {
  return { ...serve(api, handle, rule, errorResponse), refuse: refuse as Precheck<Ports, object> };
}
