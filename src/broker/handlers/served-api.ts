/**
 * One API that this node serves: its codecs, handler, authorization rule and listeners. `Ports` is the handler's
 * dependencies.
 */
import type { Api } from '../../protocol/api.ts';
import { apis as knownApis } from '../../protocol/api-keys.ts';
import type { RequestContext } from '../connections/request-context.ts';
import type { RequestRule } from '../security/authorization/request-rules.ts';

type ListenerKind = 'broker' | 'controller';

export type ServedApi<Ports> = Api<object, object> & {
  readonly handle: (broker: Ports, context: RequestContext, request: object) => void;
  /** An optional check before the request is handled or forwarded. It returns an error response, or null to proceed. */
  readonly refuse: Precheck<Ports, object> | null;
  readonly rule: RequestRule;
  readonly listeners: readonly ListenerKind[];
  /** Whether only the active controller handles the API, so that brokers forward it for their clients (KIP-590). */
  readonly isForwardable: boolean;
};

type Precheck<Ports, Request> = (
  broker: Ports,
  context: RequestContext,
  request: Request,
) => object | null;

/**
 * Builds the entry for one API in a table of served APIs. ApiVersions advertises a listed API in every version that
 * Apache Kafka 4.3.1 advertises, so add an API only when its handler supports them all. Pass `listeners` if broker and
 * controller listeners need separate entries for the API.
 */
export function serve<Ports, Request extends object, Response extends object>(
  api: Api<Request, Response>,
  handle: (broker: Ports, context: RequestContext, request: Request) => void,
  rule: RequestRule,
  listeners: readonly ListenerKind[] = knownApis[api.key]!.listeners,
): ServedApi<Ports> {
  return {
    handle: handle as ServedApi<Ports>['handle'],
    refuse: null,
    rule,
    listeners,
    isForwardable: knownApis[api.key]!.forwardable,
    // This is the only place where message types are erased. It is safe because the codec reads the type that the
    // handler takes.
    ...(api as unknown as Api<object, object>),
  };
}

/**
 * Like `serve`, with a check that can reject a request first. `refuse` returns the error response, or null to proceed.
 */
export function serveWithPrecheck<Ports, Request extends object, Response extends object>(
  refuse: Precheck<Ports, Request>,
  api: Api<Request, Response>,
  handle: (broker: Ports, context: RequestContext, request: Request) => void,
  rule: RequestRule,
): ServedApi<Ports> {
  return { ...serve(api, handle, rule), refuse: refuse as Precheck<Ports, object> };
}
