/** Basic authentication for Confluent's schema registry and REST proxy, with the users of Jetty's `PropertyFileLoginModule`. */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { parseProperties } from '../../../base/text/properties.ts';
import { parseCredentials } from '../../../http/basic-authentication.ts';
import type { HttpApp } from '../../../http/lazy-server.ts';
import { errorBody } from '../../../http/service-server.ts';
import { RefusalError } from '../../../interpreter/errors.ts';
import { RejectedSettingError } from '../../errors.ts';
import { entriesOf } from '../../image/container-listeners.ts';
import type { Confinement } from '../confinement.ts';

type User = { readonly digest: Buffer; readonly roles: readonly string[] };

export type PasswordLogin = {
  readonly realm: string;
  readonly users: ReadonlyMap<string, User>;
  readonly roles: readonly string[];
  /** The servlet path patterns that need no login. */
  readonly openPaths: readonly string[];
  /** Whether OPTIONS needs no login, because a browser sends none with a CORS preflight request. */
  readonly admitsOptions: boolean;
};

const MODULE = /^org\.eclipse\.jetty\..*\.PropertyFileLoginModule$/;
/** The default, `*`, stands for the roles that the application declares. These services declare none, so it admits nobody. */
const ANY_USER = '**';

/** Reads the login's settings, and removes them from `variables`. Returns null unless the method is BASIC. */
export function takePasswordLogin(
  variables: Record<string, string | undefined>,
  prefix: string,
  javaOptions: string,
  confinement: Confinement,
): PasswordLogin | null {
  if (variables[`${prefix}AUTHENTICATION_METHOD`]?.trim() !== 'BASIC') return null;
  const [, realm = '', roles, openPaths] = ['METHOD', 'REALM', 'ROLES', 'SKIP_PATHS'].map((it) => {
    const name = `${prefix}AUTHENTICATION_${it}`;
    const value = variables[name]?.trim();
    delete variables[name];
    return value;
  });
  const [module, ...others] = confinement.readJaasFile(javaOptions)?.get(realm) ?? [];
  if (module === undefined)
    throw new RejectedSettingError(`it has no JAAS file with its authentication realm "${realm}"`);
  if (others.length > 0 || !MODULE.test(module.name))
    throw new RefusalError(`its realm ${realm} is not a single PropertyFileLoginModule`);
  const text = confinement.readText(
    'login module',
    module.options.get('file') ?? 'realm.properties',
  );
  return {
    realm,
    users: new Map([...parseProperties(text)].map(([name, it]) => [name, parseUser(name, it)])),
    roles: entriesOf(roles),
    openPaths: entriesOf(openPaths),
    admitsOptions: Boolean(variables[`${prefix}ACCESS_CONTROL_ALLOW_ORIGIN`]),
  };
}

/** Receives the status of a request that the login has refused, or null for any other. */
export type LoginListener = (request: IncomingMessage, status: 401 | 403 | null) => void;

export function requireLogin(app: HttpApp, login: PasswordLogin, onLogin?: LoginListener): HttpApp {
  return {
    close: () => app.close(),
    routing(request, response) {
      const status = findRefusal(request, login);
      onLogin?.(request, status);
      if (status === null) return app.routing(request, response);
      if (status === 401) response.setHeader('www-authenticate', `basic realm="${login.realm}"`);
      response
        .writeHead(status, { 'content-type': 'application/json' })
        .end(JSON.stringify(errorBody(status, status === 401 ? 'Unauthorized' : 'Forbidden')));
    },
  };
}

function parseUser(name: string, entry: string): User {
  const [password = '', ...roles] = entry.split(',').map((it) => it.trim());
  const hex = /^MD5:([\da-fA-F]{32})$/.exec(password)?.[1];
  if (hex !== undefined) return { digest: Buffer.from(hex, 'hex'), roles };
  if (/^(?:OBF|CRYPT|MD5?):/.test(password))
    throw new RefusalError(
      `the password of its user ${name} is neither plain text nor an MD5 hash`,
    );
  return { digest: digestOf(password), roles };
}

function digestOf(password: string): Buffer {
  return createHash('md5').update(password).digest();
}

function findRefusal(
  { method, url = '', headers }: IncomingMessage,
  login: PasswordLogin,
): 401 | 403 | null {
  if (method === 'OPTIONS' && login.admitsOptions) return null;
  if (login.openPaths.some((it) => matchesPath(it, url.split('?')[0]!))) return null;
  const given = parseCredentials(headers.authorization);
  const user = given && login.users.get(given.name);
  if (!user || !timingSafeEqual(user.digest, digestOf(given.password))) return 401;
  return login.roles.some((it) => it === ANY_USER || user.roles.includes(it)) ? null : 403;
}

function matchesPath(pattern: string, path: string): boolean {
  return pattern.endsWith('/*') ? `${path}/`.startsWith(pattern.slice(0, -1)) : path === pattern;
}
