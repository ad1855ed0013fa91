/**
 * Generates the two `Api` objects of an API (`../api.ts`): the server's reads requests, and the client's reads
 * responses.
 */
import { defaultValue } from './emit-types.ts';
import type { Field, Message } from './parse-schema.ts';
import type { ApiRow } from './tables.ts';

/** The server's or the client's `Api` object. */
type ApiObject = {
  readonly variable: string;
  readonly type: string;
  readonly reads: Message;
  readonly writes: Message;
  /** The properties that only this side has, as source text. */
  readonly extraLines: readonly string[];
};

export function variableOf(apiName: string): string {
  return apiName[0]!.toLowerCase() + apiName.slice(1);
}

export function emitApi(row: ApiRow, request: Message, response: Message): string[] {
  const { key, name, minVersion, implementedVersion: maxVersion } = row;
  const facts = `  key: ${key}, name: '${name}', minVersion: ${minVersion}, maxVersion: ${maxVersion},`;
  const emitObject = ({ variable, type, reads, writes, extraLines }: ApiObject): string[] => [
    `export const ${variable}: ${type} = {`,
    facts,
    `  read: read${reads.name}, write: write${writes.name},`,
    ...extraLines,
    '};',
    '',
  ];
  let serverType = `Api<${request.name}, ${response.name}>`;
  const serverFacts: string[] = [];
  if (row.forwardable) {
    serverType += ' & Forwardable';
    serverFacts.push(`  throttleTimeFirstSince: ${throttleTimeFirstSince(response)},`);
  }
  // Only the controller's APIs get an error response: most broker APIs are never refused as a whole.
  if (request.listeners.includes('controller') && response.fields.some(isErrorCode)) {
    serverType += ` & WithErrorResponse<${response.name}>`;
    serverFacts.push(`  errorResponse: ${emitErrorResponse(response)},`);
  }
  const server = emitObject({
    variable: `${variableOf(name)}Api`,
    type: serverType,
    reads: request,
    writes: response,
    extraLines: serverFacts,
  });
  const client = emitObject({
    variable: variableOf(name),
    type: `Api<${response.name}, ${request.name}>`,
    reads: response,
    writes: request,
    extraLines: [],
  });
  return [...server, ...client];
}

function throttleTimeFirstSince({ fields: [first] }: Message): number {
  return first?.name === 'throttleTimeMs' ? first.versions.firstVersion : Infinity;
}

function isErrorCode({ name }: Field): boolean {
  return name === 'errorCode';
}

function emitErrorResponse({ fields }: Message): string {
  const values = fields.map((field) => {
    const isError = isErrorCode(field) || field.name === 'errorMessage';
    return `${field.name}: ${isError ? `e.${field.name}` : defaultValue(field)}`;
  });
  return `(e) => ({ ${values.join(', ')} })`;
}
