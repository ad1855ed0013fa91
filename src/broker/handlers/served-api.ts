/** One API that this node serves: its codecs, its handler, and for whom. `Ports`: what the handler uses. */
import type { Api } from '../../protocol/api.ts';
import { apis as knownApis } from '../../protocol/api-keys.ts';
import type { RequestRule } from '../access/request-rules.ts';
import type { RequestContext } from '../connections/request-context.ts';

type ListenerKind = 'broker' | 'controller';

export type ServedApi<Ports> = Api<object, object> & {
  readonly handle: (broker: Ports, context: RequestContext, request: object) => void;
  /** The answer to what is refused before it is handled or passed on; null: nothing is. */
  readonly refuse: Refuse<Ports, object> | null;
  readonly rule: RequestRule;
  readonly listeners: readonly ListenerKind[];
  /** Only the active controller decides it, and takes it from a broker for somebody else (KIP-590). */
  readonly isForwardable: boolean;
};

type Refuse<Ports, Request> = (
  broker: Ports,
  context: RequestContext,
  request: Request,
) => object | null;

/**
 * A row of a chapter's table. An API is advertised when it is there, at every version that Apache Kafka 4.3.1
 * advertises, so it enters when it is whole. `listeners`: where another row serves it on the others.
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
    // The one place where the types of all messages meet: what is read is what the handler takes.
    ...(api as unknown as Api<object, object>),
  };
}

/** The same for an API of which `refuse` answers some requests at once: null for those that go on. */
export function serveUnless<Ports, Request extends object, Response extends object>(
  refuse: Refuse<Ports, Request>,
  api: Api<Request, Response>,
  handle: (broker: Ports, context: RequestContext, request: Request) => void,
  rule: RequestRule,
): ServedApi<Ports> {
  return { ...serve(api, handle, rule), refuse: refuse as Refuse<Ports, object> };
}
