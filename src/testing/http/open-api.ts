/** Describes the routes of the testing API for its OpenAPI document. */
import {
  errorResponse,
  type OpenApiOperation,
  openApiDocument,
  type Schema,
  TEXT,
  WHOLE_NUMBER,
} from '../../http/open-api.ts';
import { SCHEMAS } from './api-schemas.ts';
import { OPERATIONS, type Operation } from './operations.ts';

const NUMERIC_PARAMETERS = { id: WHOLE_NUMBER, nodeId: WHOLE_NUMBER };

export function openApi(): object {
  return openApiDocument({
    title: 'Odradek testing API',
    description:
      'Test data, fault injection, virtual time, snapshots and cluster control for odradek start --testing.',
    schemas: SCHEMAS,
    pathParameters: NUMERIC_PARAMETERS,
    operations: Object.entries(OPERATIONS).map(operationOf),
  });
}

function operationOf([key, operation]: [string, Operation]): OpenApiOperation {
  const [method = '', route = ''] = key.split(' ');
  const { id, summary, query = {}, body, isBodyOptional = false } = operation;
  const hasNumericId = Object.keys(NUMERIC_PARAMETERS).some((name) =>
    route.split('/').includes(`:${name}`),
  );
  return {
    method,
    route,
    query,
    operationId: id,
    summary,
    requestBody: body && { required: !isBodyOptional, content: jsonContent(body) },
    responses: {
      ...success(operation),
      400: errorResponse('The request is invalid'),
      ...((operation.mayBeMissing || hasNumericId) && {
        404: errorResponse('The resource does not exist'),
      }),
      ...('timeoutMs' in query && {
        408: errorResponse('The wait timed out. The message describes the last state seen.'),
      }),
      default: errorResponse(
        'The request was refused, for example because it was not authenticated',
      ),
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

function jsonContent(schema: Schema): object {
  return { 'application/json': { schema } };
}
