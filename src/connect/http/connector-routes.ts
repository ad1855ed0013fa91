/** The routes below `/connectors`. */
import { jsonMembers } from '../../base/json/json-members.ts';
import type { Request } from '../../http/fastify.ts';
import { queryValues } from '../../http/query.ts';
import { TARGET_STATES, type TargetState } from '../core/config-records.ts';
import { type TaskId, taskId } from '../core/task-id.ts';
import { flatToJson, parseFlat } from '../data/positions.ts';
import type { Position } from '../data/record.ts';
import { ApiError } from '../worker/herder/api-error.ts';
import type { PutResult } from '../worker/herder/connector-admin.ts';
import { infoJson, restartingJson, statusJson } from './connector-json.ts';
import { bodyOf, configOf, membersOf, textOf } from './request-body.ts';
import { leaderDestination, queryFlag, type Response, type Route, type Worker } from './routes.ts';

const CONNECTOR_PATH = '/connectors/:name';
const ACCEPTED = { status: 202 };
const NO_CONTENT = { status: 204 };

export const CONNECTOR_ROUTES: readonly Route[] = [
  { method: 'GET', path: '/connectors', handle: list },
  { method: 'POST', path: '/connectors', destination: leaderDestination, handle: create },
  { method: 'GET', path: CONNECTOR_PATH, handle: getInfo },
  { method: 'DELETE', path: CONNECTOR_PATH, destination: leaderDestination, handle: remove },
  { method: 'GET', path: `${CONNECTOR_PATH}/config`, handle: getConfig },
  {
    method: 'PUT',
    path: `${CONNECTOR_PATH}/config`,
    destination: leaderDestination,
    handle: putConfig,
  },
  {
    method: 'PATCH',
    path: `${CONNECTOR_PATH}/config`,
    destination: leaderDestination,
    handle: patchConfig,
  },
  { method: 'GET', path: `${CONNECTOR_PATH}/status`, handle: getStatus },
  {
    method: 'PUT',
    path: `${CONNECTOR_PATH}/pause`,
    destination: leaderDestination,
    handle: targetStateHandler('PAUSED'),
  },
  {
    method: 'PUT',
    path: `${CONNECTOR_PATH}/resume`,
    destination: leaderDestination,
    handle: targetStateHandler('STARTED'),
  },
  {
    method: 'PUT',
    path: `${CONNECTOR_PATH}/stop`,
    destination: leaderDestination,
    handle: targetStateHandler('STOPPED'),
  },
  {
    method: 'POST',
    path: `${CONNECTOR_PATH}/restart`,
    destination: leaderDestination,
    handle: restart,
  },
  { method: 'GET', path: `${CONNECTOR_PATH}/tasks`, handle: listTasks },
  { method: 'GET', path: `${CONNECTOR_PATH}/tasks/:task/status`, handle: getTaskStatus },
  {
    method: 'POST',
    path: `${CONNECTOR_PATH}/tasks/:task/restart`,
    destination: async (worker, request) =>
      worker.herder.findOwner(await findTask(worker, request)),
    handle: restartTask,
  },
  { method: 'GET', path: `${CONNECTOR_PATH}/topics`, handle: getTopics },
  { method: 'PUT', path: `${CONNECTOR_PATH}/topics/reset`, handle: resetTopics },
  { method: 'GET', path: `${CONNECTOR_PATH}/offsets`, handle: getOffsets },
  {
    method: 'PATCH',
    path: `${CONNECTOR_PATH}/offsets`,
    destination: leaderDestination,
    handle: changeOffsets,
  },
  {
    method: 'DELETE',
    path: `${CONNECTOR_PATH}/offsets`,
    destination: leaderDestination,
    handle: changeOffsets,
  },
  { method: 'POST', path: `${CONNECTOR_PATH}/tasks`, handle: rejectInternalRequest },
  { method: 'PUT', path: `${CONNECTOR_PATH}/fence`, handle: rejectInternalRequest },
];

function nameOf({ params }: Request): string {
  return params['name']!;
}

function list({ herder: { core } }: Worker, request: Request): Response {
  const expansions = queryValues(request, 'expand');
  if (expansions.length === 0) return { json: [...core.config.connectors.keys()] };
  const entries = [...core.config.connectors].map(([name, stored]) => {
    const info = expansions.includes('info') && {
      info: infoJson(core, name, stored.config, stored.tasks.length),
    };
    const status = expansions.includes('status') && { status: statusJson(core, stored) };
    return [name, { ...info, ...status }];
  });
  return { json: Object.fromEntries(entries) };
}

async function create(worker: Worker, request: Request): Promise<Response> {
  const body = bodyOf(request, ['name', 'config', 'initial_state']);
  const name = textOf(body, 'name')?.trim() ?? '';
  const config = configOf(membersOf(body.get('config'), 'The field "config"'));
  const stateText = textOf(body, 'initial_state')?.toUpperCase();
  const state = TARGET_STATES.find((it) => (it === 'STARTED' ? 'RUNNING' : it) === stateText);
  if (stateText !== undefined && state === undefined) {
    throw new ApiError(400, 'The field "initial_state" must be RUNNING, PAUSED or STOPPED');
  }
  return putResponse(worker, name, await worker.admin.create(name, config, state));
}

async function putConfig(worker: Worker, request: Request): Promise<Response> {
  const name = nameOf(request);
  return putResponse(worker, name, await worker.admin.put(name, configOf(bodyOf(request))));
}

async function patchConfig(worker: Worker, request: Request): Promise<Response> {
  const name = nameOf(request);
  return putResponse(worker, name, await worker.admin.patch(name, configOf(bodyOf(request))));
}

function putResponse(
  { herder }: Worker,
  name: string,
  { config, taskCount, isCreated }: PutResult,
): Response {
  const json = infoJson(herder.core, name, config, taskCount);
  if (!isCreated) return { json };
  return { status: 201, json, createdName: name };
}

async function getInfo({ herder, admin }: Worker, request: Request): Promise<Response> {
  const { name, config, tasks } = await admin.get(nameOf(request));
  return { json: infoJson(herder.core, name, config, tasks.length) };
}

async function getConfig({ admin }: Worker, request: Request): Promise<Response> {
  return { json: Object.fromEntries((await admin.get(nameOf(request))).config) };
}

async function remove({ admin }: Worker, request: Request): Promise<Response> {
  await admin.delete(nameOf(request));
  return NO_CONTENT;
}

async function getStatus({ herder, admin }: Worker, request: Request): Promise<Response> {
  const name = nameOf(request);
  return {
    json: statusJson(herder.core, await admin.get(name, `No status found for connector ${name}`)),
  };
}

function targetStateHandler(state: TargetState): Route['handle'] {
  return async ({ admin }, request) => {
    await admin.setTargetState(nameOf(request), state);
    return state === 'STOPPED' ? NO_CONTENT : ACCEPTED;
  };
}

async function restart({ herder, admin }: Worker, request: Request): Promise<Response> {
  const name = nameOf(request);
  const scope = {
    includeTasks: queryFlag(request, 'includeTasks'),
    onlyFailed: queryFlag(request, 'onlyFailed'),
  };
  const status = statusJson(herder.core, await admin.get(name, `Unknown connector: ${name}`));
  await admin.restart(name, scope);
  return scope.includeTasks || scope.onlyFailed
    ? { ...ACCEPTED, json: restartingJson(status, scope) }
    : NO_CONTENT;
}

async function listTasks({ admin }: Worker, request: Request): Promise<Response> {
  const { name: connector, tasks } = await admin.get(nameOf(request));
  return {
    json: tasks.map((config, task) => ({
      id: { connector, task },
      config: Object.fromEntries(config),
    })),
  };
}

function taskNumberOf({ params }: Request): number {
  if (!/^\d{1,9}$/.test(params['task']!)) throw new ApiError(404, 'HTTP 404 Not Found');
  return Number(params['task']);
}

async function getTaskStatus({ herder, admin }: Worker, request: Request): Promise<Response> {
  const task = taskNumberOf(request);
  const missing = `No status found for task ${taskId(nameOf(request), task)}`;
  const json = statusJson(herder.core, await admin.get(nameOf(request), missing)).tasks[task];
  if (json === undefined) throw new ApiError(404, missing);
  return { json };
}

async function findTask({ admin }: Worker, request: Request): Promise<TaskId> {
  const [name, task] = [nameOf(request), taskNumberOf(request)];
  const { tasks } = await admin.get(name, `Unknown connector: ${name}`);
  if (task >= tasks.length) throw new ApiError(404, `Unknown task: ${taskId(name, task)}`);
  return taskId(name, task);
}

async function restartTask(worker: Worker, request: Request): Promise<Response> {
  await worker.herder.restartTask(await findTask(worker, request));
  return NO_CONTENT;
}

function getTopics({ herder }: Worker, request: Request): Response {
  if (!herder.settings.tracksTopics) throw new ApiError(403, 'Topic tracking is disabled.');
  const name = nameOf(request);
  return { json: { [name]: { topics: [...(herder.core.statuses.topics.get(name) ?? [])] } } };
}

async function resetTopics({ herder, admin }: Worker, request: Request): Promise<Response> {
  if (!herder.settings.tracksTopics) throw new ApiError(403, 'Topic tracking is disabled.');
  if (!herder.settings.allowsTopicReset)
    throw new ApiError(403, 'Topic tracking reset is disabled.');
  await admin.resetTopics(nameOf(request));
  return ACCEPTED;
}

async function getOffsets({ admin }: Worker, request: Request): Promise<Response> {
  const items = (await admin.readOffsets(nameOf(request))).map(({ partition, offset }) => {
    return `{"partition":${flatToJson(partition)},"offset":${offset && flatToJson(offset)}}`;
  });
  return { jsonText: `{"offsets":[${items.join(',')}]}` };
}

async function changeOffsets({ admin }: Worker, request: Request): Promise<Response> {
  const positions = request.method === 'PATCH' ? positionsOf(request) : null;
  const { isCheckedByConnector } = await admin.changeOffsets(nameOf(request), positions);
  const done = positions === null ? 'reset' : 'altered';
  const message = isCheckedByConnector
    ? `The offsets for this connector have been ${done} successfully`
    : `The Connect framework-managed offsets for this connector have been ${done} successfully. However, if this ` +
      `connector manages offsets externally, they will need to be manually ${done} in the system that the connector uses.`;
  return { json: { message } };
}

function positionsOf(request: Request): Position[] {
  const json = bodyOf(request, ['offsets']).get('offsets') ?? '';
  const items = json.startsWith('[') ? jsonMembers(json) : [];
  if (items.length === 0) {
    throw new ApiError(
      400,
      'Partitions / offsets need to be provided for an alter offsets request',
    );
  }
  return items.map(({ text }) => {
    const members = membersOf(text, 'An item of "offsets"', ['partition', 'offset']);
    const partition = parseFlat(members.get('partition') ?? 'null');
    if (partition === null) throw new ApiError(400, 'Each item of "offsets" needs a "partition"');
    return { partition, offset: parseFlat(members.get('offset') ?? 'null') };
  });
}

/** Java workers call these routes on their leader. An Odradek leader computes task configs and fences tasks itself. */
function rejectInternalRequest(): never {
  throw new ApiError(400, 'Internal request missing required signature');
}
