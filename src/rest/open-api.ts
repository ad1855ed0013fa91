/** Describes the routes of the REST proxy for its OpenAPI document. */
import {
  errorResponse,
  type OpenApiOperation,
  openApiDocument,
  openApiPath,
  type Schema,
  TEXT,
} from '../http/open-api.ts';
import { REQUEST_BODIES } from './open-api-bodies.ts';
import type { Route } from './rest-app.ts';

const ERROR = errorResponse('An error code and a message');

/** The names of each route's query parameters. A route is selected by a pattern for its method and path. */
const QUERIES: readonly (readonly [route: RegExp, names: readonly string[]])[] = [
  [/^GET .*\/instances\/[^/]+\/records$/, ['timeout', 'max_bytes']],
  [/^GET \/v3\/.*\/topics\/\{topic\}$/, ['include_authorized_operations']],
  [
    /^(GET|DELETE) .*\/acls$/,
    [
      ...['resource_type', 'resource_name', 'pattern_type', 'principal', 'host', 'operation'],
      'permission',
    ],
  ],
];

export function openApi(routes: readonly Route[]): Schema {
  const properties = { error_code: { type: 'integer' }, message: TEXT };
  return openApiDocument({
    title: 'Odradek REST proxy',
    description: "Kafka over HTTP: versions 2 and 3 of the API of Confluent's REST Proxy.",
    schemas: { Error: { type: 'object', required: ['error_code', 'message'], properties } },
    operations: routes.map(operationOf),
  });
}

function operationOf([method, route, summary]: Route): OpenApiOperation {
  const key = `${method} ${openApiPath(route)}`;
  const queryNames = QUERIES.find(([pattern]) => pattern.test(key))?.[1] ?? [];
  return {
    method,
    route,
    query: Object.fromEntries(queryNames.map((name) => [name, TEXT])),
    summary,
    tags: [route.startsWith('/v3/') ? 'v3' : 'v2'],
    requestBody: REQUEST_BODIES[key],
    responses: { 200: { description: 'Success' }, '4XX': ERROR, '5XX': ERROR },
  };
}
