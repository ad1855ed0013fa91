/**
 * Generates the two `Api` objects of an API (`../api.ts`): the server's reads requests, and the client's reads
 * responses.
 */
import { defaultValue } from './emit-types.ts';
import type { Field, Message } from './parse-schema.ts';
import type { ApiRow } from './tables.ts';

export function variableOf(apiName: string): string {
  return apiName[0]!.toLowerCase() + apiName.slice(1);
}

export function emitApi(row: ApiRow, request: Message, response: Message): string[] {
  const { key, name, minVersion, implementedVersion: maxVersion } = row;
  const facts = `  key: ${key}, name: '${name}', minVersion: ${minVersion}, maxVersion: ${maxVersion},`;
  const emitSide = (side: string, incoming: string, outgoing: string, more: string[]): string[] => [
    `export const ${variableOf(name)}${side} = {`,
    facts,
    `  read: read${incoming}, write: write${outgoing},`,
    ...more,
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
  return [
    ...emitSide(`Api: ${serverType}`, request.name, response.name, serverFacts),
    ...emitSide(`: Api<${response.name}, ${request.name}>`, response.name, request.name, []),
  ];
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
