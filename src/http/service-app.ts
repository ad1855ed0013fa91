/** What the apps of the schema registry, the REST proxy and Connect share: admission of callers, and error responses. */
import { STATUS_CODES } from 'node:http';
import type { FastifyInstance, FastifyReply, HTTPMethods } from 'fastify';
import { parseCredentials } from './basic-authentication.ts';
import { allowCrossOrigin } from './cors.ts';
import { type GuardPolicy, guardRequest } from './request-guard.ts';
import { type ApiSettings, errorBody } from './service-server.ts';

/** `check` resolves to whether the credentials are valid, and rejects if they cannot be checked at the moment. */
export type PasswordVerifier = { check(name: string, password: string): Promise<boolean> };

type Admission = Pick<ApiSettings, 'host' | 'advertisedHost' | 'cors'> & {
  readonly realm: string;
  readonly passwords?: PasswordVerifier | null | undefined;
};

/** `errorCode` is the `error_code` of the response. Default: `status`. */
export type Refusal = {
  readonly status: number;
  readonly errorCode?: number;
  readonly message: string;
};

const METHODS: readonly HTTPMethods[] = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'];

/**
 * Adds the hooks that refuse a request before its body is read. With `passwords`, callers need Basic authentication.
 * Without it all callers are admitted, and a server without TLS checks the Host header to prevent DNS rebinding.
 */
export function admitCallers(
  app: FastifyInstance,
  { host, advertisedHost = host, cors, realm, passwords }: Admission,
  usesTls: boolean,
): void {
  allowCrossOrigin(app, cors);
  if (passwords) {
    app.addHook('onRequest', async ({ headers }, reply) => {
      const login = parseCredentials(headers.authorization);
      if (login !== null && (await passwords.check(login.name, login.password))) return;
      return reply
        .code(401)
        .header('www-authenticate', `Basic realm="${realm}", charset="UTF-8"`)
        .type('application/json')
        .send(JSON.stringify(errorBody(401, 'Unauthorized')));
    });
  } else if (!usesTls) {
    const own = [host.toLowerCase(), advertisedHost.toLowerCase()];
    const policy: GuardPolicy = { audience: 'api', isOwnName: (name) => own.includes(name) };
    app.addHook('onRequest', async ({ headers }) => guardRequest(headers, policy));
  }
}

/** Refuses a request that matches no route: with 405 and an Allow header if other methods have the path, else 404. */
export function refuseUnrouted(
  app: FastifyInstance,
  refuse: (reply: FastifyReply, refusal: Refusal) => FastifyReply,
): void {
  app.setNotFoundHandler(({ server, url }, reply) => {
    const allowed = METHODS.filter((method) => server.findRoute({ method, url }) !== null);
    const status = allowed.length === 0 ? 404 : 405;
    if (status === 405) reply.header('allow', allowed.join(', '));
    return refuse(reply, { status, message: statusText(status) });
  });
}

/** Returns a status message in the format of JAX-RS: `HTTP 404 Not Found`. */
export function statusText(status: number): string {
  return `HTTP ${status} ${STATUS_CODES[status] ?? ''}`.trimEnd();
}

export function sendError(
  reply: FastifyReply,
  { status, errorCode = status, message }: Refusal,
  type: string = 'application/json',
): FastifyReply {
  return sendJson(reply.code(status).type(type), JSON.stringify(errorBody(errorCode, message)));
}

/** Sends JSON as a buffer. For a string, fastify would add a charset, which breaks clients that compare the type. */
export function sendJson(reply: FastifyReply, json: string): FastifyReply {
  return reply.send(Buffer.from(json));
}
