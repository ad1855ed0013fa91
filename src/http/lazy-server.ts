/**
 * An HTTP server that listens immediately, but loads its request handler (the app) only at the first request. Loading
 * fastify or starting a worker thread would take about as long as the broker's whole startup. Requests that arrive
 * during loading wait.
 */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { listenOn } from '../platform/net/listen.ts';
import { hostAndPortText, isAnyHost } from '../protocol/config/endpoints.ts';
import type { ServerCertificate } from './fastify.ts';

/** The request handler behind a lazy server: a fastify app, or a service in a worker thread. */
export type HttpApp = {
  routing(request: IncomingMessage, response: ServerResponse): void;
  close(): PromiseLike<unknown>;
  /** Forgets what the app has cached from a broker whose data was replaced. Without it, the app is reopened. */
  forgetCached?(): void;
};

export type LazyServerOptions = {
  /** Further IP addresses to listen on. */
  readonly otherHosts?: readonly string[] | undefined;
  /** The certificate for HTTPS. Default: plain HTTP. */
  readonly certificate?: ServerCertificate | null | undefined;
  /** The time limit for receiving a complete request, or 0 for none. Default: 10 s. */
  readonly requestTimeoutMs?: number;
  /** The limit for open connections. Default: only the operating system's limit. */
  readonly connectionsMax?: number;
  /** Returns the body of the 500 response that is sent if the app cannot be opened. Default: `{ error }`. */
  readonly describeFailure?: (message: string) => object;
};

export type LazyServer = {
  /** The server's base URL, such as `http://127.0.0.1:9644`. */
  readonly url: string;
  /** The bound port. */
  readonly port: number;
  /** Opens the app without waiting for a request. Rejects on failure, and the next request then tries again. */
  load(): Promise<void>;
  /** Stops the server from keeping the process alive. */
  unref(): void;
  close(): Promise<void>;
};

const REQUEST_TIMEOUT_MS = 10_000;
const KEEP_ALIVE_TIMEOUT_MS = 72_000;

/** Starts listening, and rejects if the address cannot be bound (see `listenOn`). */
export async function listenLazily(
  host: string,
  port: number,
  load: () => Promise<HttpApp>,
  options: LazyServerOptions = {},
): Promise<LazyServer> {
  const { otherHosts, describeFailure = (message) => ({ error: message }) } = options;
  const app = new LazyApp(load);
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    try {
      (app.opened ?? (await app.open())).routing(request, response);
    } catch (error) {
      response.writeHead(500, { 'content-type': 'application/json; charset=utf-8' });
      response.end(JSON.stringify(describeFailure((error as Error).message)));
    }
  };
  const servers = await listenOn({ host, port, otherHosts }, await serverFactory(answer, options));
  const { address, port: boundPort } = servers[0].address() as AddressInfo;
  // A wildcard address is replaced by the loopback address, which always works locally.
  const urlHost = { '0.0.0.0': '127.0.0.1', '::': '::1' }[address] ?? address;
  return {
    url: serviceUrl(urlHost, boundPort, Boolean(options.certificate)),
    port: boundPort,
    load: async () => {
      await app.open();
    },
    unref: () => {
      for (const server of servers) {
        server.unref();
        server.on('connection', (socket) => socket.unref());
      }
    },
    close: async () => {
      await Promise.all(servers.map(close));
      await app.close();
    },
  };
}

/** Opens an app once, on first use. After a failure, the next use tries again. */
export class LazyApp {
  /** The app, or null until it has been opened. */
  opened: HttpApp | null;
  private readonly load: () => Promise<HttpApp>;
  private making: Promise<HttpApp> | null;

  constructor(load: () => Promise<HttpApp>) {
    this.opened = null;
    this.load = load;
    this.making = null;
  }

  open(): Promise<HttpApp> {
    this.making ??= this.makeNow();
    return this.making;
  }

  async close(): Promise<void> {
    // An app that failed to open has nothing to close.
    await (await this.making?.catch(() => null))?.close();
  }

  private async makeNow(): Promise<HttpApp> {
    try {
      this.opened = await this.load();
      return this.opened;
    } catch (error) {
      this.making = null;
      throw error;
    }
  }
}

/** Returns the base URL of a service that is bound to `host`. A wildcard host is replaced by `localhost`. */
export function serviceUrl(host: string, port: number, isEncrypted: boolean): string {
  const address = hostAndPortText(isAnyHost(host) ? 'localhost' : host, port);
  return `${isEncrypted ? 'https' : 'http'}://${address}`;
}

async function serverFactory(
  answer: (request: IncomingMessage, response: ServerResponse) => Promise<void>,
  { certificate, requestTimeoutMs = REQUEST_TIMEOUT_MS, connectionsMax }: LazyServerOptions,
): Promise<() => Server> {
  const create: (options: object, listener: typeof answer) => Server = certificate
    ? (await import('node:https')).createServer
    : (await import('node:http')).createServer;
  return () => {
    const server = create(certificate ?? {}, answer);
    server.requestTimeout = requestTimeoutMs;
    server.keepAliveTimeout = KEEP_ALIVE_TIMEOUT_MS;
    if (connectionsMax !== undefined) server.maxConnections = connectionsMax;
    // A failed accept, such as EMFILE, must not crash the process.
    return server.on('error', () => {});
  };
}

/** Closes the server without waiting for keep-alive connections. */
function close(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
    server.closeAllConnections();
  });
}
