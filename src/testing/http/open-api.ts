/**
 * The OpenAPI document of the testing API. `@fastify/swagger` does not fit, because it derives a document from the
 * validation schemas of routes. These routes have no such schemas: they share their checks and messages with the
 * JavaScript API, and some are served by another app in a worker thread.
 */
import { VERSION } from '../../base/version.ts';
import { ref, SCHEMAS, type Schema, TEXT, WHOLE_NUMBER } from './api-schemas.ts';
import { OPERATIONS, type Operation } from './operations.ts';

const PATH_PARAMETER = /:(\w+)/g;
const NUMERIC_PARAMETERS: readonly string[] = ['id', 'nodeId'];

export function openApi(): object {
  const paths: Record<string, object> = {};
  for (const [route, operation] of Object.entries(OPERATIONS)) {
    const [method = '', url = ''] = route.split(' ');
    const path = url.replace(PATH_PARAMETER, '{$1}');
    paths[path] = { ...paths[path], [method.toLowerCase()]: operationObject(url, operation) };
  }
  return {
    openapi: '3.1.0',
    info: {
      title: 'Odradek testing API',
      version: VERSION,
      description:
        'Test data, fault injection, virtual time, snapshots and cluster control for odradek start --testing.',
    },
    paths,
    components: { schemas: SCHEMAS },
  };
}

function operationObject(url: string, operation: Operation): object {
  const { id, summary, query = {}, body, isBodyOptional = false } = operation;
  const inPath = [...url.matchAll(PATH_PARAMETER)].map(([, name = '']) => {
    const schema = NUMERIC_PARAMETERS.includes(name) ? WHOLE_NUMBER : TEXT;
    return { name, in: 'path', required: true, schema };
  });
  const inQuery = Object.entries(query).map(([name, schema]) => ({ name, in: 'query', schema }));
  return {
    operationId: id,
    summary,
    parameters: [...inPath, ...inQuery],
    ...(body && { requestBody: { required: !isBodyOptional, content: jsonContent(body) } }),
    responses: {
      ...success(operation),
      400: failure('The request is invalid'),
      ...((operation.mayBeMissing || inPath.some(({ schema }) => schema === WHOLE_NUMBER)) && {
        404: failure('The resource does not exist'),
      }),
      ...('timeoutMs' in query && {
        408: failure('The wait timed out. The message describes the last state seen.'),
      }),
      default: failure('The request was refused, for example because it was not authenticated'),
    },
  };
}

function success({ returns, status }: Operation): object {
  if (returns === undefined) return { 204: { description: 'Success' } };
  const content =
    returns === 'bytes'
      ? { 'application/octet-stream': { schema: { ...TEXT, format: 'binary' } } }
      : jsonContent(returns);
  return { [status ?? 200]: { description: 'Success', content } };
}

function failure(description: string): object {
  return { description, content: jsonContent(ref('Error')) };
}

function jsonContent(schema: Schema): object {
  return { 'application/json': { schema } };
}
