/** The routes below `/containers/ID` for a replaced container. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { basename, join } from 'node:path/posix';
import { waitAtMost } from '../../../platform/timers.ts';
import { type Container, EXIT_CODE_KILLED, type ExecSpec } from '../container/container.ts';
import type { LogEntry } from '../container/container-log.ts';
import { healthCommandOf } from '../container/container-spec.ts';
import { DockerError } from '../errors.ts';
import { type Call, frame, isSet, jsonOf, type Reply, STREAM_TYPE } from './call.ts';
import { describeContainer } from './descriptions.ts';

const EXIT_CODE_TERMINATED = 143;
/** Docker's default. */
const HEALTH_TIMEOUT_MS = 30_000;

type Route = (container: Container, call: Call) => Reply | Promise<Reply>;

/** Each route, by its method and the rest of its path. */
export const CONTAINER_ROUTES: ReadonlyMap<string, Route> = new Map(
  Object.entries<Route>({
    'GET /json': inspect,
    'GET /logs': logs,
    'GET /archive': download,
    'HEAD /archive': download,
    'PUT /archive': async (container, { query, body }) => {
      await container.upload(query.get('path') ?? '/', body);
      return [200];
    },
    'POST /start': async (container) => [(await container.start()) ? 204 : 304],
    'POST /stop': (container, call) => stop(container, call, EXIT_CODE_TERMINATED),
    'POST /kill': kill,
    'POST /restart': async (container) => {
      container.stop(EXIT_CODE_TERMINATED);
      await container.start();
      return [204];
    },
    'POST /pause': (container) => setPaused(container, true),
    'POST /unpause': (container) => setPaused(container, false),
    'POST /wait': wait,
    'POST /exec': createExec,
    'DELETE ': async (container, { engine, query }) => {
      if (container.isRunning && !isSet(query, 'force'))
        throw new DockerError(409, `cannot remove the running container ${container.id}`);
      await engine.remove(container);
      return [204];
    },
  }),
);

/** Runs the health check when a library asks for its result, instead of at intervals. */
async function inspect(container: Container): Promise<Reply> {
  const Cmd = healthCommandOf(container.spec);
  const discard = (): void => {};
  if (Cmd !== null && container.status === 'running' && !container.isHealthy) {
    const check = container.exec({ Cmd }, discard, discard);
    if (await waitAtMost(check, HEALTH_TIMEOUT_MS)) container.isHealthy = (await check) === 0;
  }
  return [200, describeContainer(container)];
}

async function stop(container: Container, { engine }: Call, exitCode: number): Promise<Reply> {
  if (!container.stop(exitCode)) return [304];
  if (container.spec.HostConfig?.AutoRemove === true) await engine.remove(container);
  return [204];
}

function kill(container: Container, call: Call): Reply | Promise<Reply> {
  const signal = (call.query.get('signal') || 'KILL').toUpperCase().replace(/^SIG/, '');
  if (!container.isRunning) container.require('running');
  if (signal === 'STOP' || signal === 'CONT') return setPaused(container, signal === 'STOP');
  if (signal === 'KILL' || signal === '9') return stop(container, call, EXIT_CODE_KILLED);
  if (signal === 'TERM' || signal === '15') return stop(container, call, EXIT_CODE_TERMINATED);
  throw new DockerError(501, `odradek: a replaced container does not take the signal ${signal}`);
}

function setPaused(container: Container, isPaused: boolean): Reply {
  container.setPaused(isPaused);
  return [204];
}

async function wait(container: Container, { query, response }: Call): Promise<Reply> {
  // Docker's CLI starts the container only when it has these headers.
  response.writeHead(200, { 'content-type': 'application/json' }).flushHeaders();
  const waitsForNext = container.status === 'created' || query.get('condition') === 'next-exit';
  if (container.isRunning || waitsForNext) await once(container.events, 'exit');
  response.end(JSON.stringify({ StatusCode: container.exitCode }));
  return null;
}

function createExec(container: Container, { engine, body }: Call): Reply {
  container.require('running');
  const spec = jsonOf<ExecSpec & { readonly AttachStdin?: boolean }>(body);
  if (spec.AttachStdin === true)
    throw new DockerError(501, 'odradek: exec has no standard input: use sh -c "echo … | COMMAND"');
  const Id = randomBytes(32).toString('hex');
  engine.execs.set(Id, { container, spec, isRunning: false, exitCode: null });
  return [201, { Id }];
}

function logs({ log, events, spec, isRunning }: Container, { query, response }: Call): Reply {
  const sinceMs = Number(query.get('since')) * 1000;
  const send = ({ stream, atMs, data }: LogEntry): void => {
    if (atMs < sinceMs || !isSet(query, stream === 1 ? 'stdout' : 'stderr')) return;
    const time = isSet(query, 'timestamps') ? `${new Date(atMs).toISOString()} ` : '';
    response.write(frame(stream, Buffer.concat([Buffer.from(time), data]), spec.Tty === true));
  };
  const end = (): void => {
    log.followers.delete(send);
    events.off('exit', end);
    response.end();
  };
  response.writeHead(200, { 'content-type': STREAM_TYPE }).flushHeaders();
  const tail = Number(/^\d+$/.exec(query.get('tail') ?? '') ?? Infinity);
  for (const entry of log.entries.slice(Math.max(0, log.entries.length - tail))) send(entry);
  if (isRunning && isSet(query, 'follow')) {
    log.followers.add(send);
    events.on('exit', end);
    response.on('close', end);
  } else end();
  return null;
}

function download({ files }: Container, { query, response }: Call): Reply {
  const path = join('/', query.get('path') ?? '');
  if (!files.has(path))
    throw new DockerError(404, `odradek: the file ${path} was not copied into the container`);
  const stat = JSON.stringify({ name: basename(path), size: files.read(path).length, mode: 0o644 });
  response.setHeader('x-docker-container-path-stat', Buffer.from(stat).toString('base64'));
  response.setHeader('content-type', 'application/x-tar');
  return [200, files.pack(path)];
}
