/** The routes about the worker itself: its version, its health and its log levels. */
import { VERSION } from '../../base/version.ts';
import type { Request } from '../../http/fastify.ts';
import { queryValues } from '../../http/query.ts';
import { encodeConfigRecord } from '../core/config-records.ts';
import { CONNECT_VERSION } from '../data/plugin.ts';
import { ApiError } from '../worker/herder/api-error.ts';
import { type LoggerLevel, parseLevel } from '../worker/herder/logger-levels.ts';
import { bodyOf, textOf } from './request-body.ts';
import type { Response, Route, Worker } from './routes.ts';

export const WORKER_ROUTES: readonly Route[] = [
  { method: 'GET', path: '/', isPublic: true, handle: getVersion },
  { method: 'GET', path: '/health', isPublic: true, handle: getHealth },
  { method: 'GET', path: '/admin/loggers', handle: listLoggers },
  { method: 'GET', path: '/admin/loggers/:logger', handle: getLogger },
  { method: 'PUT', path: '/admin/loggers/:logger', handle: setLogger },
];

/** `version` is that of Apache Kafka, because tools such as kcctl enable their commands by it. */
async function getVersion(worker: Worker): Promise<Response> {
  const clusterId = await worker.fetchClusterId();
  return {
    json: { version: CONNECT_VERSION, commit: `odradek-${VERSION}`, kafka_cluster_id: clusterId },
  };
}

function getHealth({ herder }: Worker): Response {
  if (herder.groupProblem === null && herder.core.membership !== null) {
    return {
      json: {
        status: 'healthy',
        message: 'Worker has completed startup and is ready to handle requests.',
      },
    };
  }
  const message = `Worker is not a member of its group: ${herder.groupProblem ?? 'its session has expired'}`;
  return { status: 500, json: { status: 'unhealthy', message } };
}

function levelJson({ level, modifiedAtMs }: LoggerLevel): object {
  return { level, last_modified: modifiedAtMs };
}

function listLoggers({ herder }: Worker): Response {
  const { levels } = herder.loggers;
  return {
    json: Object.fromEntries(
      [...levels.keys()].sort().map((name) => [name, levelJson(levels.get(name)!)]),
    ),
  };
}

function getLogger({ herder }: Worker, { params }: Request): Response {
  const level = herder.loggers.levels.get(params['logger']!);
  if (level === undefined) throw new ApiError(404, `Logger ${params['logger']} not found.`);
  return { json: levelJson(level) };
}

async function setLogger({ herder }: Worker, request: Request): Promise<Response> {
  const namespace = request.params['logger']!;
  const text = textOf(bodyOf(request), 'level');
  if (text === null)
    throw new ApiError(400, "Desired 'level' parameter was not specified in request.");
  const level = parseLevel(text);
  if (level === undefined) throw new ApiError(404, `invalid log level '${text}'.`);
  if (queryValues(request, 'scope')[0]?.toLowerCase() !== 'cluster') {
    return { json: herder.loggers.set(namespace, level) };
  }
  await herder.configStore.write([encodeConfigRecord({ type: 'logger', namespace, level })]);
  return { status: 204 };
}
