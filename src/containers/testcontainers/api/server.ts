/**
 * Serves Docker's API on a private socket, which the test command finds in `DOCKER_HOST`.
 * A connection carries one request, whose first line decides who answers.
 * The daemon's connections are then copied byte by byte, which covers streams and upgrades without knowing them. That is
 * also why this server does not use fastify.
 */

import { once } from 'node:events';
import {
  createServer as createHttpServer,
  type IncomingMessage,
  type ServerResponse,
} from 'node:http';
import { createServer, type Socket } from 'node:net';
import { messageOf } from '../../../base/error-message.ts';
import { RefusalError } from '../../../interpreter/errors.ts';
import { FILES_BYTES_MAX } from '../../../interpreter/limits.ts';
import type { Output } from '../../../interpreter/process.ts';
import { sleep } from '../../../platform/timers.ts';
import { PublishError } from '../../errors.ts';
import { splice } from '../../stack/splice.ts';
import { describeExec } from '../container-spec.ts';
import { DockerError } from '../docker-error.ts';
import type { Engine, Exec } from '../engine.ts';
import { frame, type Handler, jsonOf, type Reply, STREAM_TYPE } from './call.ts';
import { API_VERSION } from './descriptions.ts';
import { findHandler, parseTarget } from './routes.ts';

/** The headers of a build hold the credentials of all registries. */
const HEAD_BYTES_MAX: number = 2 ** 20;
const HEAD_END = '\r\n\r\n';
/** Python's client loses output that it receives together with the headers. Docker needs as long to start a process. */
const PYTHON_EXEC_DELAY_MS = 100;

/** Listens on a Unix socket. Returns the function that closes it and all of its connections. */
export async function serveDockerApi(engine: Engine, path: string): Promise<() => void> {
  const sockets = new Set<Socket>();
  const handlers = new WeakMap<Socket, Handler>();
  const http = createHttpServer({ maxHeaderSize: HEAD_BYTES_MAX }, (request, response) => {
    void respond(engine, handlers.get(request.socket)!, request, response);
  });
  const dispatch = async (socket: Socket): Promise<void> => {
    const head = await readThrough(socket, HEAD_END);
    const [method = '', url = ''] = head.split(' ');
    const target = parseTarget(method, url);
    const exec = engine.execs.get(/^POST \/exec\/(\w+)\/start$/.exec(target.route)?.[1] ?? '');
    if (exec !== undefined) return startExec(engine, exec, head, socket);
    if (target.route === 'POST /networks/create') engine.onNewNetwork();
    const handler = findHandler(engine, target);
    if (handler === null) return forward(engine, head, socket);
    handlers.set(socket, handler);
    socket.unshift(Buffer.from(head, 'latin1'));
    http.emit('connection', socket);
    socket.resume();
  };
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket);
    socket.on('error', () => {}).once('close', () => sockets.delete(socket));
    dispatch(socket).catch((error: unknown) => endWithError(socket, error));
  });
  await once(server.listen(path), 'listening');
  return () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
}

/** Reads up to and including `mark`, and leaves the socket paused before the next byte. */
function readThrough(socket: Socket, mark: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    const fail = (): void => reject(new DockerError(400, 'the request is incomplete or too long'));
    const take = (chunk: Buffer): void => {
      text += chunk.toString('latin1');
      const at = text.indexOf(mark);
      if (at < 0 && text.length <= HEAD_BYTES_MAX) return;
      socket.pause().off('data', take).off('end', fail);
      if (at < 0) fail();
      else {
        socket.unshift(Buffer.from(text.slice(at + mark.length), 'latin1'));
        resolve(text.slice(0, at + mark.length));
      }
    };
    socket.on('data', take).on('end', fail).resume();
  });
}

function errorReply(error: unknown): readonly [number, object] {
  return [
    error instanceof DockerError ? error.status : error instanceof PublishError ? 500 : 400,
    { message: messageOf(error) },
  ];
}

function endWithError(socket: Socket, error: unknown): void {
  const [status, body] = errorReply(error);
  const headers = 'Content-Type: application/json\r\nConnection: close';
  socket.resume().end(`HTTP/1.1 ${status} Error\r\n${headers}${HEAD_END}${JSON.stringify(body)}`);
}

async function forward(engine: Engine, head: string, socket: Socket): Promise<void> {
  const [, id = ''] = /^\S+ \S*?\/containers\/(\w+)/.exec(head) ?? [];
  const realId = (await engine.findRealId(id)) ?? id;
  const daemon = engine.daemon!.connect();
  await once(daemon, 'connect').catch(({ message }: Error) => {
    throw new DockerError(502, `cannot reach the Docker daemon: ${message}`);
  });
  const lines = head.replace(id, realId).replace(/^connection: *keep-alive\r\n/im, '');
  daemon.write(`${lines.trimEnd()}\r\nConnection: close${HEAD_END}`, 'latin1');
  if (socket.destroyed) daemon.destroy();
  else splice(socket, daemon);
}

async function respond(
  engine: Engine,
  handler: Handler,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  response.setHeader('connection', 'close').setHeader('api-version', API_VERSION);
  let reply: Reply;
  try {
    const { url = '', method = '' } = request;
    const { query } = parseTarget(method, url);
    reply = await handler({ engine, url, query, body: await readBody(request), response });
  } catch (error) {
    reply = errorReply(error);
  }
  if (reply === null) return;
  const [status, body] = reply;
  response.statusCode = status;
  if (body === undefined || Buffer.isBuffer(body)) response.end(body);
  else response.setHeader('content-type', 'application/json').end(`${JSON.stringify(body)}\n`);
}

async function readBody(request: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  for await (const chunk of request) {
    sizeBytes += chunk.length;
    if (sizeBytes <= FILES_BYTES_MAX) chunks.push(chunk);
  }
  if (sizeBytes <= FILES_BYTES_MAX) return Buffer.concat(chunks);
  throw new DockerError(413, `odradek: the request exceeds ${FILES_BYTES_MAX / 2 ** 20} MiB`);
}

/** Answers `POST /exec/ID/start`, after which the connection carries the command's output instead of HTTP. */
async function startExec(engine: Engine, exec: Exec, head: string, socket: Socket): Promise<void> {
  // The body is one flat object. Some clients send it as a chunk, and keep the request open.
  const hasBody = /^(?:content-length: *[1-9]|transfer-encoding:)/im.test(head);
  const body = hasBody ? (await readThrough(socket, '}')).replace(/^[^{]*/, '') : '{}';
  const { Detach, Tty } = jsonOf<{ Detach?: boolean; Tty?: boolean }>(body);
  exec.container.require('running');
  exec.isRunning = true;
  const status =
    /^upgrade:/im.test(head) && !Detach
      ? '101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp'
      : '200 OK\r\nConnection: close';
  socket.resume().write(`HTTP/1.1 ${status}\r\nContent-Type: ${STREAM_TYPE}${HEAD_END}`);
  if (Detach) socket.end();
  else if (/^user-agent:.*python/im.test(head)) await sleep(PYTHON_EXEC_DELAY_MS);
  const output =
    (stream: 1 | 2): Output =>
    (data) => {
      if (!socket.writable) return;
      socket.write(frame(stream, Buffer.from(data), Tty === true));
      if (socket.writableLength <= FILES_BYTES_MAX) return;
      socket.destroy();
      throw new RefusalError('the client does not read its output');
    };
  engine.finishExec(exec, await exec.container.exec(describeExec(exec.spec), output(1), output(2)));
  socket.end();
}
