/** The Connect pages of the console, served from the REST API of a worker. */
import { isJsonObject, type Json, parseJson, printJson } from '../../base/json/lossless-json.ts';
import { causesRootFirst } from '../../base/text/stack-trace.ts';
import type { Request } from '../../http/fastify.ts';
import { BadRequestError, NotFoundError } from '../../http/query.ts';
import type {
  ConnectorAction,
  ConnectorList,
  ConnectorOffset,
  ConnectorSummary,
  ConnectorView,
  RunState,
} from '../api-types.ts';
import { digestOf } from '../digest.ts';
import type { ServiceUser } from '../http-services.ts';
import { callForJson, pathSegment } from '../http-services.ts';
import { bodyOf, integerOf, nameOf } from '../request-fields.ts';

type RestState = { readonly state: string; readonly worker_id: string; readonly trace?: string };
type RestStatus = {
  readonly type: string;
  readonly connector: RestState;
  readonly tasks: readonly (RestState & { readonly id: number })[];
};
type RestInfo = { readonly config: Readonly<Record<string, string>> };

const REQUESTS: { readonly [action in ConnectorAction['action']]: readonly [string, string] } = {
  pause: ['PUT', 'pause'],
  resume: ['PUT', 'resume'],
  restart: ['POST', 'restart?includeTasks=true'],
};

export async function listConnectors(own: ServiceUser): Promise<ConnectorList> {
  type Expanded = Record<string, { readonly status?: RestStatus; readonly info?: RestInfo }>;
  const call = await own.service('connect', 'read');
  const found = await callForJson<Expanded>(call, 'GET', '/connectors?expand=status&expand=info');
  const connectors = Object.entries(found).map(([name, it]) => summaryOf(name, it.status, it.info));
  return { connectors };
}

export async function describeConnector(
  own: ServiceUser,
  request: Request,
): Promise<ConnectorView> {
  const name = nameOf(request);
  const call = await own.service('connect', 'read');
  const path = `/connectors/${pathSegment(name)}`;
  const info = await callForJson<RestInfo>(call, 'GET', path);
  const status = await callForJson<RestStatus>(call, 'GET', `${path}/status`).catch((error) => {
    // A new connector has no status until a worker has started it.
    if (error instanceof NotFoundError) return undefined;
    throw error;
  });
  // The status of a failed connector is still shown if its offsets cannot be read.
  const offsets = await call('GET', `${path}/offsets`).then(
    (text) => ({ offsets: offsetsIn(text), offsetsError: null }),
    (error: Error) => ({ offsets: [], offsetsError: error.message }),
  );
  const configDigest = digestOf(Object.entries(info.config).sort());
  return { ...summaryOf(name, status, info), ...offsets, configDigest };
}

export async function controlConnector(own: ServiceUser, request: Request): Promise<void> {
  const { action, task } = bodyOf<ConnectorAction>(request.body);
  if (typeof action !== 'string' || !Object.hasOwn(REQUESTS, action)) {
    throw new BadRequestError(`action must be one of ${Object.keys(REQUESTS).join(', ')}`);
  }
  if (task !== undefined && action !== 'restart') {
    throw new BadRequestError('a single task can only be restarted');
  }
  const [method, route] = REQUESTS[action];
  const target = task === undefined ? route : `tasks/${integerOf('task', task)}/restart`;
  const call = await own.service('connect', 'change');
  await call(method, `/connectors/${pathSegment(nameOf(request))}/${target}`);
}

/** Takes only the class from the connector's config, which can contain passwords. */
function summaryOf(
  name: string,
  status: RestStatus | undefined,
  info: RestInfo | undefined,
): ConnectorSummary {
  const stateOf = (it: RestState | undefined): RunState => {
    return {
      state: it?.state ?? 'UNASSIGNED',
      worker: it?.worker_id ?? '',
      trace: it?.trace ?? null,
      causes: causesRootFirst(it?.trace ?? ''),
    };
  };
  return {
    name,
    type: status?.type ?? 'unknown',
    className: info?.config['connector.class'] ?? '',
    ...stateOf(status?.connector),
    tasks: (status?.tasks ?? []).map((it) => ({ id: it.id, ...stateOf(it) })),
  };
}

/** Parses the offsets losslessly, because a position such as an LSN can exceed 2^53. */
function offsetsIn(text: string): ConnectorOffset[] {
  const member = (json: Json, name: string): Json =>
    isJsonObject(json) ? (json.get(name) ?? null) : null;
  const fieldsOf = (json: Json): ConnectorOffset['offset'] =>
    isJsonObject(json)
      ? Array.from(json, ([name, it]) => [name, typeof it === 'string' ? it : printJson(it)])
      : [];
  const offsets = member(parseJson(text), 'offsets');
  return (Array.isArray(offsets) ? offsets : []).map((it: Json) => ({
    partition: fieldsOf(member(it, 'partition')),
    offset: fieldsOf(member(it, 'offset')),
  }));
}
