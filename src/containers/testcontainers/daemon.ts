/** Finds the user's Docker daemon, and sends requests to it. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { connect, type Socket } from 'node:net';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { messageOf } from '../../base/error-message.ts';
import { tryParseJson } from '../../base/json/try-parse.ts';
import { readUserProperties } from '../../platform/files/user-file.ts';
import { isLoopback } from '../../services/client-listener.ts';
import { splitReference } from '../image/images.ts';
import { DockerError } from './docker-error.ts';

const DEFAULT_SOCKET = '/var/run/docker.sock';
/** A daemon that systemd or Docker Desktop starts on demand needs a few seconds. */
const PING_TIMEOUT_MS = 10_000;

type Address = { readonly path: string } | { readonly host: string; readonly port: number };

export class Daemon {
  private readonly address: Address;
  /** The `X-Registry-Auth` header for each repository whose pull was reported as done. */
  private readonly deferredPulls: Map<string, string | undefined> = new Map();

  constructor(address: Address) {
    this.address = address;
  }

  /** The socket that a container such as Ryuk mounts. A daemon in a virtual machine has it at the default path there. */
  get mountableSocket(): string {
    const { address } = this;
    const isNative = process.platform === 'linux' && 'path' in address;
    return isNative && !address.path.includes('/.docker/') ? address.path : DEFAULT_SOCKET;
  }

  connect(): Socket {
    return connect({ ...this.address, allowHalfOpen: true });
  }

  /** Returns the body of the response. Throws the daemon's error as a `DockerError`. */
  async send(method: string, path: string, body?: Buffer, signal?: AbortSignal): Promise<string> {
    return readText(await this.open(method, path, body, signal)).catch(throwUnreachable);
  }

  /** Like `send`, but returns the body as a stream. */
  async open(
    method: string,
    path: string,
    body?: Buffer,
    signal?: AbortSignal,
    credentials?: string,
  ): Promise<IncomingMessage> {
    const headers = {
      'content-type': method === 'PUT' ? 'application/x-tar' : 'application/json',
      ...(credentials && { 'x-registry-auth': credentials }),
    };
    const createConnection = (): Socket => connect(this.address);
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ method, path, headers, signal, createConnection }, resolve)
        .on('error', reject)
        .end(body);
    }).catch(throwUnreachable);
    if (response.statusCode! < 400) return response;
    const text = await readText(response).catch(throwUnreachable);
    throw new DockerError(response.statusCode!, parseObject(text).message ?? text);
  }

  /** Keeps the credentials of a pull, which happens only if a container of the image turns out to need Docker. */
  deferPull(image: string, credentials: string | undefined): void {
    this.deferredPulls.set(repositoryOf(image), credentials);
  }

  async needsPull(image: string): Promise<boolean> {
    if (this.deferredPulls.has(repositoryOf(image))) return false;
    return this.send('GET', `/images/${encodeURI(image)}/json`).then(
      () => false,
      (error: DockerError) => error.status === 404,
    );
  }

  /** Creates a container of a Kafka image. The library has not pulled the image, because it was told that it exists. */
  async createWithPull(path: string, image: string, body: Buffer): Promise<{ Id: string }> {
    try {
      return JSON.parse(await this.send('POST', path, body));
    } catch (error) {
      if (!(error instanceof DockerError) || error.status !== 404) throw error;
    }
    const { repository, tag } = splitReference(image);
    const query = new URLSearchParams({ fromImage: repository, tag: image.split('@')[1] ?? tag });
    const credentials = this.deferredPulls.get(repositoryOf(image));
    const pull = this.open('POST', `/images/create?${query}`, undefined, undefined, credentials);
    const failure = await pull
      .then(readText)
      .then((progress) => parseObject(progress.trim().split('\n').at(-1)!).error, messageOf);
    if (failure === undefined) return JSON.parse(await this.send('POST', path, body));
    throw new DockerError(500, `cannot pull the image: ${failure}. Run: docker pull ${image}`);
  }
}

function repositoryOf(image: string): string {
  return splitReference(image).repository.replace(
    /^(?:(?:index\.)?docker\.io\/)?(?:library\/)?/,
    '',
  );
}

function throwUnreachable(error: unknown): never {
  throw new DockerError(502, `cannot reach the Docker daemon: ${messageOf(error)}`);
}

/** Returns the daemon, or a clause that says why there is none to use. */
export async function findDaemon(env: NodeJS.ProcessEnv): Promise<Daemon | string> {
  const urls = daemonUrls(env, homedir());
  for (const url of urls) {
    const address = localAddress(url, env);
    if (address === null) return `the Docker daemon at ${url} is remote or uses TLS`;
    const daemon = new Daemon(address);
    const ping = daemon.send('GET', '/_ping', undefined, AbortSignal.timeout(PING_TIMEOUT_MS));
    if ((await ping.catch(() => null)) === null) continue;
    // A library has one host name for all containers, and the brokers listen on loopback.
    if (publishesOnLoopback(env)) return daemon;
    return (
      `the Docker daemon at ${url} publishes ports on another host (if not, set TESTCONTAINERS_HOST_OVERRIDE=localhost). ` +
      'Colima and Rancher Desktop also forward their ports to localhost'
    );
  }
  return `no Docker daemon responds at ${urls[0]}`;
}

/** Returns the addresses to try, in order. `DOCKER_HOST` excludes all others. */
export function daemonUrls(env: NodeJS.ProcessEnv, home: string): string[] {
  if (env['DOCKER_HOST']) return [env['DOCKER_HOST']];
  const properties = join(home, '.testcontainers.properties');
  const sockets = [
    DEFAULT_SOCKET,
    ...(env['XDG_RUNTIME_DIR'] ? [join(env['XDG_RUNTIME_DIR'], 'docker.sock')] : []),
    join(home, '.docker/run/docker.sock'),
    join(home, '.docker/desktop/docker.sock'),
  ];
  return [
    existsSync(properties) && readUserProperties(properties).get('docker.host')?.trim(),
    contextUrl(env['DOCKER_CONFIG'] || join(home, '.docker'), env['DOCKER_CONTEXT']),
    ...sockets.map((path) => `unix://${path}`),
  ].flatMap((url) => url || []);
}

function contextUrl(directory: string, chosen: string | undefined): string | undefined {
  const read = (...names: string[]): DockerJson => {
    const path = join(directory, ...names);
    return existsSync(path) ? parseObject(readFileSync(path, 'utf8')) : {};
  };
  const name = chosen || read('config.json').currentContext;
  if (name === undefined) return undefined;
  const id = createHash('sha256').update(name).digest('hex');
  return read('contexts', 'meta', id, 'meta.json').Endpoints?.docker?.Host;
}

function localAddress(url: string, env: NodeJS.ProcessEnv): Address | null {
  if (url.startsWith('unix://')) return { path: url.slice('unix://'.length) };
  const [, host = '', port] = /^(?:tcp|http):\/\/\[?(.*?)\]?:(\d+)\/?$/.exec(url) ?? [];
  return isLoopback(host) && !env['DOCKER_TLS_VERIFY'] ? { host, port: Number(port) } : null;
}

/** A container without Docker's bridge uses the daemon of its host. */
function publishesOnLoopback(env: NodeJS.ProcessEnv): boolean {
  const host = env['TESTCONTAINERS_HOST_OVERRIDE'];
  if (host) return isLoopback(host);
  return !existsSync('/.dockerenv') || existsSync('/sys/class/net/docker0');
}

/** The fields that this module reads from the daemon's responses and from Docker's config files. */
type DockerJson = {
  readonly message?: string;
  readonly error?: string;
  readonly currentContext?: string;
  readonly Endpoints?: { readonly docker?: { readonly Host?: string } };
};

function parseObject(text: string): DockerJson {
  return tryParseJson(text) ?? {};
}
