/** Describes the routes of the registry for its OpenAPI document. */
import {
  arrayOf,
  errorResponse,
  FLAG,
  type OpenApiOperation,
  openApiDocument,
  openApiPath,
  ref,
  type Schema,
  TEXT,
} from '../../http/open-api.ts';
import type { ReadRoute, WriteRoute } from './routes.ts';

const JSON_TYPE = 'application/vnd.schemaregistry.v1+json';
const NUMBER = { type: 'integer' };

/** The summary of each operation, by method and path. */
const SUMMARIES: { readonly [route: string]: string } = {
  'GET /': 'Check that the registry is running',
  'GET /subjects': 'List subjects',
  'POST /subjects/{subject}': 'Look up a schema under a subject',
  'DELETE /subjects/{subject}': 'Delete a subject (soft delete, unless permanent=true)',
  'GET /subjects/{subject}/metadata': 'Get the latest version with the given metadata properties',
  'GET /subjects/{subject}/versions': 'List the versions of a subject',
  'POST /subjects/{subject}/versions': 'Register a schema',
  'GET /subjects/{subject}/versions/{version}': 'Get a version by its number, or the latest',
  'DELETE /subjects/{subject}/versions/{version}':
    'Delete a version (soft delete, unless permanent=true)',
  'GET /subjects/{subject}/versions/{version}/schema': 'Get the schema text of a version',
  'GET /subjects/{subject}/versions/{version}/referencedby':
    'List the ids of schemas that reference a version',
  'POST /subjects/{subject}/versions/{version}/tags':
    'Register a version with changed tags or rules',
  'GET /associations/resources/{resourceId}': 'List the associations of a resource (always empty)',
  'GET /associations/resources/{namespace}/{name}':
    'List the associations of a topic (always empty)',
  'GET /associations/subjects/{subject}': 'List the associations of a subject (always empty)',
  'GET /schemas': 'List the schemas of all subjects',
  'GET /schemas/types': 'List the supported schema types',
  'GET /schemas/ids/{id}': 'Get a schema by id',
  'GET /schemas/ids/{id}/schema': 'Get the text of a schema by id',
  'GET /schemas/ids/{id}/subjects': 'List the subjects that use a schema',
  'GET /schemas/ids/{id}/versions': 'List the subject versions that use a schema',
  'GET /schemas/guids/{guid}': 'Get a schema by GUID',
  'GET /schemas/guids/{guid}/ids': 'List the ids of a schema in each context',
  'POST /compatibility/subjects/{subject}/versions':
    'Test a schema against the compatibility level of a subject',
  'POST /compatibility/subjects/{subject}/versions/{version}':
    'Test whether a schema is compatible with one version',
  'GET /config': 'Get the global config',
  'PUT /config': 'Change the global config',
  'DELETE /config': 'Reset the global config to the default',
  'GET /config/{subject}': "Get a subject's config",
  'PUT /config/{subject}': "Change a subject's config",
  'DELETE /config/{subject}': "Delete a subject's config, so that the global config applies",
  'GET /mode': 'Get the global mode',
  'PUT /mode': 'Change the global mode',
  'DELETE /mode': 'Reset the global mode to the default',
  'GET /mode/{subject}': "Get a subject's mode",
  'PUT /mode/{subject}': "Change a subject's mode",
  'DELETE /mode/{subject}': "Delete a subject's mode, so that the global mode applies",
  'GET /contexts': 'List contexts',
  'DELETE /contexts/{context}': 'Delete an empty context',
  'GET /v1/metadata/id': 'Get the ids of the Kafka cluster and the registry cluster',
  'GET /v1/metadata/version': 'Get the server version',
};

const SCHEMA_REQUEST: Schema = {
  type: 'object',
  properties: {
    schema: TEXT,
    schemaType: { type: 'string', enum: ['AVRO', 'JSON', 'PROTOBUF'], default: 'AVRO' },
    references: {
      type: 'array',
      items: {
        type: 'object',
        required: ['name', 'subject', 'version'],
        properties: { name: TEXT, subject: TEXT, version: NUMBER },
      },
    },
    metadata: { type: 'object' },
    ruleSet: { type: 'object' },
    version: NUMBER,
    id: NUMBER,
    schemaTagsToAdd: arrayOf({ type: 'object' }),
    schemaTagsToRemove: arrayOf({ type: 'object' }),
    propagateSchemaTags: FLAG,
  },
};

const ERROR: Schema = {
  type: 'object',
  properties: { error_code: NUMBER, message: TEXT },
};

export function openApi(reads: readonly ReadRoute[], writes: readonly WriteRoute[]): Schema {
  return openApiDocument({
    title: 'Schema registry',
    description: "Confluent Schema Registry's API, as Odradek serves it.",
    schemas: { Schema: SCHEMA_REQUEST, Error: ERROR },
    pathParameters: { id: NUMBER },
    operations: [...reads, ...writes].map(operationOf),
  });
}

function operationOf({ method, path }: ReadRoute | WriteRoute): OpenApiOperation {
  const schema = method === 'POST' && !path.endsWith('/tags') ? ref('Schema') : { type: 'object' };
  const hasBody = method === 'POST' || method === 'PUT';
  return {
    method,
    route: path,
    summary: SUMMARIES[`${method} ${openApiPath(path)}`],
    ...(hasBody && { requestBody: { required: true, content: { [JSON_TYPE]: { schema } } } }),
    responses: {
      200: { description: 'Success', content: { [JSON_TYPE]: {} } },
      default: errorResponse('An error code and a message', JSON_TYPE),
    },
  };
}
