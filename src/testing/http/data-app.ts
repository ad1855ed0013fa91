/**
 * The `/testing` routes for topics, records and groups: the HTTP form of `kafka.produce`, `kafka.records` and
 * `kafka.group`. The routes run in a worker thread, and act as a Kafka client with the caller's credentials, which the
 * broker's thread has verified.
 */
import type { FastifyInstance } from 'fastify';
import type { BrokerLogger } from '../../base/logger.ts';
import { sendErrorsAsJson } from '../../broker/admin/json-errors.ts';
import { asCaller, type CallerAccess, callerClient } from '../../client/caller-authorization.ts';
import type { Client } from '../../client/client.ts';
import { parseCredentials } from '../../http/basic-authentication.ts';
import { newApp, type Request, type Url } from '../../http/fastify.ts';
import { BadRequestError, booleanParam, integerParam } from '../../http/query.ts';
import { nowMs } from '../../platform/real-time.ts';
import type { BodyOf } from '../api/routes.ts';
import { testGroup } from '../groups/group.ts';
import type { GroupInspector } from '../groups/group-inspector.ts';
import type { ResetOptions, TestGroup } from '../groups/group-types.ts';
import {
  recordFromJson,
  recordsFromJson,
  recordToJson,
  topicFromJson,
} from '../topics/json-records.ts';
import type { RegistryAddress } from '../topics/registry-records.ts';
import { produce, read, seed, type TopicContext, TopicState } from '../topics/topic-helpers.ts';
import type { TestTopic } from '../topics/topic-types.ts';
import { type AwaitChange, SEED_TIMEOUT_MS, withCauses } from '../wait.ts';
import { acceptJsonBodies, bodyText } from './json-bodies.ts';
import { timeoutOf, withHttpErrors } from './waits.ts';

/** The functions in the broker's thread that the worker thread of the `/testing` routes can call. */
export type DataHost = GroupInspector & {
  readonly status: () => Promise<HostStatus>;
  readonly awaitChange: AwaitChange;
};

type HostStatus = {
  /** The broker's virtual time. */
  readonly wallMs: number;
  readonly registry: RegistryAddress | null;
  /** The broker with the best metadata during a network partition, or null if any broker will do. */
  readonly preferredServer: string | null;
};

/** Runs the work of one request with a Kafka client that has the caller's rights. */
type WithContext = <Result>(
  request: Request,
  work: (context: TopicContext) => Promise<Result>,
) => Promise<Result>;

/** The maximum total size of the records in one HTTP request or response. */
const RECORDS_BYTES_MAX = 16 * 1024 * 1024;

export async function openDataApp(
  access: CallerAccess,
  logger: BrokerLogger,
  host: DataHost,
): Promise<FastifyInstance> {
  const app = newApp({ bodyBytesMax: RECORDS_BYTES_MAX });
  sendErrorsAsJson(app, (stack) => logger.error('the testing API failed', { stack }));
  acceptJsonBodies(app);
  const anonymous = access.authenticates ? null : callerClient(access, null);
  app.addHook('onClose', async () => anonymous?.close());
  const state = new TopicState();
  const withContext: WithContext = ({ headers }, work) =>
    withHttpErrors(async () => {
      const { wallMs, registry, preferredServer } = await host.status();
      const login = parseCredentials(headers.authorization);
      const run = (client: Client): ReturnType<typeof work> => {
        if (preferredServer !== null) client.preferBroker(preferredServer);
        const asUser = registry && { ...registry, login: login ?? undefined };
        return work({
          client,
          state,
          registry: asUser,
          wallMs: () => wallMs,
          awaitChange: host.awaitChange,
        });
      };
      return anonymous === null ? asCaller(access, login, run) : run(anonymous);
    });
  addTopicRoutes(app, withContext, host);
  addGroupRoutes(app, withContext, host);
  await app.ready();
  return app;
}

function addTopicRoutes(app: FastifyInstance, withContext: WithContext, host: DataHost): void {
  app.post<Url>('/testing/topics', async (request, reply) => {
    const { name, ...topic } = request.body as TestTopic & { name: string };
    const timeoutMs = timeoutOf(request.query, SEED_TIMEOUT_MS);
    await withContext(request, (context) => {
      return seed(context, { [name]: topicFromJson(topic, bodyText(request)) }, true, timeoutMs);
    });
    return reply.code(201).send({ name });
  });
  app.post<Url>('/testing/records/:topic', async (request, reply) => {
    const { body, params, query } = request;
    const count = await withContext(request, async (context) => {
      const records = Array.isArray(body)
        ? recordsFromJson(body, bodyText(request))
        : [recordFromJson(body, bodyText(request))];
      const topic = params['topic']!;
      const { schema } = flagIn(query, 'schema');
      await withCauses(produce(context, topic, records, schema, timeoutOf(query)), host.causes, {
        topic,
      });
      return records.length;
    });
    return reply.code(201).send({ count });
  });
  app.get<Url>('/testing/records/:topic', async (request, reply) => {
    const { params, query } = request;
    const options = {
      ...numberIn(query, 'count'),
      ...numberIn(query, 'partition'),
      ...flagIn(query, 'schema'),
      ...flagIn(query, 'rawValues'),
      ...viewIn(query),
      timeoutMs: timeoutOf(query),
    };
    const { records, warning } = await withContext(request, (context) => {
      const topic = params['topic']!;
      const reading = read(context, topic, options, host.producers, RECORDS_BYTES_MAX);
      return withCauses(reading, host.causes, { topic });
    });
    const more = warning === undefined ? '' : `,"warning":${JSON.stringify(warning)}`;
    const json = `{"items":[${records.map(recordToJson).join(',')}]${more}}`;
    return reply.type('application/json; charset=utf-8').send(json);
  });
}

function addGroupRoutes(app: FastifyInstance, withContext: WithContext, host: DataHost): void {
  const { causes, producers, positions, noteReady } = host;
  // A client cannot be sent to the broker's thread.
  const inspector: GroupInspector = {
    causes,
    producers,
    positions,
    noteReady,
    why: (group) => host.why(group),
  };
  const groupOf = (context: TopicContext, { params, query }: Request): TestGroup => {
    return testGroup(context, params['group']!, timeoutOf(query), inspector);
  };
  app.get<Url>('/testing/groups/:group', (request) =>
    withContext(request, (context) => groupReply(groupOf(context, request), request)),
  );
  app.post<Url>('/testing/groups/:group/reset', async (request, reply) => {
    const options = resetOptionsOf(request.body ?? {});
    await withContext(request, (context) => groupOf(context, request).reset(options));
    return reply.code(204).send();
  });
}

/**
 * Returns the response body for a group, after the waits that the query asks for. They share the timeout, so that the
 * request as a whole takes no longer.
 */
async function groupReply(group: TestGroup, { query }: Request): Promise<object> {
  const endMs = nowMs() + timeoutOf(query);
  const remaining = (): { timeoutMs: number } => {
    return { timeoutMs: Math.max(0, Math.ceil(endMs - nowMs())) };
  };
  const waitsForReady = booleanParam('ready', query['ready']) || query['members'] !== undefined;
  const waitsForOffsets = booleanParam('caughtUp', query['caughtUp']);
  if (query['positions'] !== undefined && !waitsForReady) {
    throw new BadRequestError('positions requires ready or members');
  }
  const members =
    waitsForReady &&
    (await group.ready({ ...numberIn(query, 'members'), ...flagIn(query, 'positions') }));
  if (waitsForOffsets) await group.caughtUp(waitsForReady ? remaining() : {});
  const offsets = await group.offsets(waitsForReady || waitsForOffsets ? remaining() : {});
  return { ...(members && { members }), offsets };
}

function resetOptionsOf({
  to = 'earliest',
  topics,
}: BodyOf<'POST /testing/groups/:group/reset'>): ResetOptions {
  return { to: typeof to === 'number' ? new Date(to) : to, ...(topics && { topics }) };
}

/** Like `numberIn`, for a boolean parameter. */
function flagIn<Name extends string>(
  query: Request['query'],
  name: Name,
): Partial<Record<Name, boolean>> {
  if (query[name] === undefined) return {};
  return { [name]: booleanParam(name, query[name]) } as Record<Name, boolean>;
}

function viewIn({ view }: Request['query']): { readonly view?: 'natural' | 'branches' } {
  if (view === undefined) return {};
  if (view === 'natural' || view === 'branches') return { view };
  throw new TypeError(`view must be natural or branches, not ${JSON.stringify(view)}`);
}

/** Returns an object with the numeric parameter `name`, or an empty object if the query does not have it. */
function numberIn<Name extends string>(
  query: Request['query'],
  name: Name,
): Partial<Record<Name, number>> {
  if (query[name] === undefined) return {};
  return { [name]: integerParam(name, query[name]) } as Record<Name, number>;
}
