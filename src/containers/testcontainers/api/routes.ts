/** Decides from its first line whether Odradek answers a request, and how. */

import { randomBytes } from 'node:crypto';
import { referenceOf } from '../../image/image-aliases.ts';
import type { Image } from '../../image/images.ts';
import type { Endpoint } from '../container-spec.ts';
import type { DockerContainer } from '../docker-container.ts';
import type { Engine, Network } from '../engine.ts';
import { type Call, filtersOf, type Handler, isSet, jsonOf, type Reply } from './call.ts';
import { CONTAINER_ROUTES } from './container-routes.ts';
import {
  describeEngine,
  describeExecState,
  describeImage,
  describeNetwork,
  describeVersion,
  imageId,
  summarizeContainer,
} from './descriptions.ts';

export type Target = {
  /** The method and the decoded path without the API version, such as `GET /containers/json`. */
  readonly route: string;
  readonly query: URLSearchParams;
};

export function parseTarget(method: string, url: string): Target {
  const [path = '', query] = url.replace(/^(?:\w+:\/\/[^/]*)?(?:\/v[\d.]+)?/, '').split(/\?(.*)/s);
  return { route: `${method} ${decodeURIComponent(path)}`, query: new URLSearchParams(query) };
}

/** Returns the handler of a request, or null if it goes to the daemon. */
export function findHandler(engine: Engine, target: Target): Handler | null {
  return findOwnHandler(engine, target) ?? (engine.daemon === null ? withoutDaemon(target) : null);
}

function findOwnHandler(engine: Engine, { route, query }: Target): Handler | null {
  if (route === 'POST /containers/create') return createContainer;
  if (route === 'GET /containers/json') return listContainers;
  const [, method, reference = '', rest] = /^(\w+) \/containers\/+([^/]+)(.*)$/.exec(route) ?? [];
  const container = engine.find(reference);
  if (container !== undefined) {
    const handle = CONTAINER_ROUTES.get(`${method} ${rest}`);
    if (handle !== undefined) return (call) => handle(container, call);
    return () => [501, { message: `odradek: a replaced container has no ${method} ${rest}` }];
  }
  const [, ID = ''] = /^GET \/exec\/(\w+)\/json$/.exec(route) ?? [];
  const exec = engine.execs.get(ID);
  if (exec !== undefined) return () => [200, describeExecState(exec)];
  const [, nameOrId = ''] = /^GET \/images\/(.+)\/json$/.exec(route) ?? [];
  const image = engine.imagesById.get(nameOrId) ?? engine.findReplaced(nameOrId);
  if (image !== null) return () => inspectImage(engine, image);
  if (route === 'POST /images/create' && engine.findReplaced(pulledImage(query)) !== null)
    return deferPull;
  const [, network] = /^POST \/networks\/([^/]+)\/connect$/.exec(route) ?? [];
  return network === undefined ? null : (call) => joinNetwork(network, call);
}

const DAEMON_ROUTES: ReadonlyMap<string, Handler> = new Map(
  Object.entries<Handler>({
    'GET /_ping': () => [200, Buffer.from('OK')],
    'HEAD /_ping': () => [200],
    'GET /version': () => [200, describeVersion()],
    'GET /info': () => [200, describeEngine()],
    // With DOCKER_AUTH_CONFIG, Python's library logs in before it does anything else.
    'POST /auth': () => [200, { Status: 'Odradek pulls no image, and needs no login' }],
    'GET /images/json': () => [200, []],
    'GET /volumes': () => [200, { Volumes: [] }],
    // The libraries repeat a pull after a server error, but not after 404.
    'POST /images/create': ({ engine, query }) => {
      throw engine.refuseImage(pulledImage(query), 404);
    },
    'GET /networks': ({ engine, query }) => {
      const filters = filtersOf(query);
      const wanted = filters.get('id') ?? filters.get('name') ?? [''];
      const isWanted = ({ Id, Name }: Network): boolean =>
        !filters.has('label') && wanted.some((it) => Id === it || Name.includes(it));
      return [200, [...engine.networks].filter(isWanted).map(describeNetwork)];
    },
    'POST /networks/create': ({ engine, body }) => {
      const { Name, Labels } = jsonOf<Network>(body);
      const Id = randomBytes(32).toString('hex');
      engine.networks.add({ Id, Name: String(Name), Labels });
      return [201, { Id, Warning: '' }];
    },
  }),
);

/** Answers what the libraries ask of any daemon. */
function withoutDaemon({ route }: Target): Handler {
  const other: Handler = ({ engine }) => {
    // Java's library prunes when it exits.
    if (/^POST \/\w+\/prune$/.test(route)) return [200, { SpaceReclaimed: 0 }];
    const [, method, name] = /^(GET|DELETE) \/networks\/([^/]+)$/.exec(route) ?? [];
    if (name !== undefined) {
      const network = engine.getNetwork(name);
      if (method === 'GET') return [200, describeNetwork(network)];
      engine.networks.delete(network);
      return [204];
    }
    const [, kind, id] = /^\w+ \/(container|image|exec)s?\/(.+?)(?:\/\w+)?$/.exec(route) ?? [];
    if (kind !== undefined) return [404, { message: `No such ${kind}: ${id}` }];
    throw engine.refusal(route, 'Odradek does not serve this request', 501);
  };
  return DAEMON_ROUTES.get(route) ?? other;
}

/** If the daemon lacks the image, the library must ask for a pull, because only that request has its credentials. */
async function inspectImage({ daemon, imagesById }: Engine, image: Image): Promise<Reply> {
  if (await daemon?.needsPull(referenceOf(image)))
    return [404, { message: `No such image: ${referenceOf(image)}` }];
  imagesById.set(imageId(referenceOf(image)), image);
  return [200, describeImage(image)];
}

function deferPull({ engine, query, response }: Call): Reply {
  engine.daemon?.deferPull(pulledImage(query), response.req.headers['x-registry-auth']?.toString());
  return [200, { status: `Status: Image is up to date for ${pulledImage(query)}` }];
}

function pulledImage(query: URLSearchParams): string {
  const [name, tag] = [query.get('fromImage') ?? '', query.get('tag')];
  return tag ? `${name}${tag.includes(':') ? '@' : ':'}${tag}` : name;
}

async function createContainer({ engine, url, query, body }: Call): Promise<Reply> {
  const name = (query.get('name') ?? '').replace(/^\//, '');
  return [201, await engine.create(name, jsonOf(body), url, body)];
}

async function listContainers({ engine, url, query }: Call): Promise<Reply> {
  const filters = filtersOf(query);
  const includesStopped = isSet(query, 'all') || filters.has('status');
  const own = [...engine.containers]
    .filter((it) => includesStopped || it.isRunning)
    .filter((it) => [...filters].every(([name, values]) => matches(it, name, values)));
  const real: { Id: string; Image?: string }[] = JSON.parse(
    (await engine.daemon?.send('GET', url)) ?? '[]',
  );
  // The libraries find a container for reuse by its name, or by a label with the hash of its settings.
  const isForReuse =
    filters.has('name') ||
    filters.get('label')?.some((it) => /^org\.testcontainers\..*hash/.test(it));
  const isListed = await Promise.all(
    real.map((it) => !isForReuse || engine.mayReuse(it.Id, it.Image ?? '')),
  );
  return [200, [...own.reverse().map(summarizeContainer), ...real.filter((_, at) => isListed[at])]];
}

function matches(container: DockerContainer, filter: string, values: readonly string[]): boolean {
  const { id, name, status, image, spec } = container;
  const labels = Object.entries(spec.Labels ?? {}).flatMap((pair) => [pair[0], pair.join('=')]);
  if (filter === 'label') return values.every((it) => labels.includes(it));
  if (filter === 'name') return values.some((it) => name.match(it) ?? `/${name}`.match(it));
  if (filter === 'id') return values.some((it) => id.startsWith(it));
  if (filter === 'status') return values.includes(status);
  return filter === 'ancestor' && values.includes(referenceOf(image));
}

/** The Node.js and Python libraries create a container first, and connect it to its network afterwards. */
async function joinNetwork(name: string, { engine, url, body }: Call): Promise<Reply> {
  const request = jsonOf<{ Container?: string; EndpointConfig?: Endpoint | null }>(body);
  await engine.joinNetwork(String(request.Container), name, request.EndpointConfig?.Aliases ?? [], {
    url,
    request,
  });
  return [200];
}
