/**
 * Tests that an error can be injected into every error field of every served API version, and survives serialization.
 */
import { describe, expect, it } from 'vitest';
import { servedApis } from '../../src/broker/server/apis.ts';
import { apis } from '../../src/protocol/api-keys.ts';
import { messageRegistry } from '../../src/protocol/generated/message-registry.ts';
import type { FieldShape, MessageShape } from '../../src/protocol/message-shape.ts';
import { WireReader } from '../../src/protocol/wire-reader.ts';
import { WireWriter } from '../../src/protocol/wire-writer.ts';
import {
  type ErrorLocation,
  errorLocations,
  requestArraysFor,
} from '../../src/testing/faults/error-location.ts';
import {
  editResponse,
  emptyMessage,
  mergeResponses,
  splitRequest,
} from '../../src/testing/faults/error-response.ts';
import { shapesOf } from '../../src/testing/faults/fault-options.ts';
import type { Fields, ResourceIds } from '../../src/testing/faults/resource-ids.ts';

const ERROR_CODE = 87;

/** Builds a message in which every array has two elements with different names or ids. */
function sample(shape: MessageShape, index = 1): Fields {
  const message = emptyMessage(shape);
  for (const field of shape) message[field.name] = sampleField(field, index, message[field.name]);
  return message;
}

function sampleField({ kind, role, fields }: FieldShape, index: number, empty: unknown): unknown {
  const name = role === 'partition' ? index : role === 'topicId' ? uuid(index) : `name-${index}`;
  switch (kind) {
    case 'structs':
      return [1, 2].map((it) => sample(fields, it));
    case 'struct':
      return empty;
    case 'values':
      return role === null ? [] : [1, 2].map((it) => sampleValue(role, it));
    case 'value':
      return role === null || role === 'error' ? empty : name;
  }
}

function sampleValue(role: string, index: number): unknown {
  if (role === 'partition') return index;
  return role === 'topicId' ? uuid(index) : `name-${index}`;
}

function uuid(index: number): string {
  return `${'A'.repeat(20)}${index}A`;
}

/** Returns the error codes at the given place of a response. */
function codesAt(response: Fields, { path, name }: ErrorLocation): unknown[] {
  let structs = [response];
  for (const array of path) structs = structs.flatMap((it) => it[array.name] as Fields[]);
  return structs.map((it) => it[name]);
}

function throughTheWire(apiKey: number, version: number, response: Fields): Fields {
  const writer = new WireWriter();
  const api = servedApis.get(apiKey);
  api.write(writer, response, version);
  const { read } = messageRegistry.get(`${api.name}Response`)!;
  return read(new WireReader(writer.toBuffer()), version) as Fields;
}

const places = apis
  .filter(({ key }) => servedApis.find(key, false) !== undefined)
  .flatMap(({ key, name, minVersion, maxVersion }) => {
    const { response } = shapesOf(key);
    return Array.from({ length: maxVersion - minVersion + 1 }, (_, index) => minVersion + index)
      .flatMap((version) => errorLocations(response, version).map((place) => ({ version, place })))
      .map(({ version, place }) => ({ key, name, version, place }));
  });

describe('every error field of a response', () => {
  it('builds every error field from the request, for the selected partitions only', () => {
    expect(places.length).toBeGreaterThan(300);
    for (const { key, name, version, place } of places) {
      const shapes = shapesOf(key);
      const asked = requestArraysFor(shapes.request, version, place.path);
      if (asked === null) continue;
      const where = `${name} ${version} ${place.level}`;
      const isTargeted = (subject: ResourceIds): boolean =>
        subject.partition === undefined || subject.partition === 1;
      const walk = { place, errorCode: ERROR_CODE, version, isTargeted };
      const { rest, answer } = splitRequest(shapes, sample(shapes.request), asked, walk);
      const codes = codesAt(throughTheWire(key, version, answer), place);
      expect(codes.length, where).toBeGreaterThan(0);
      expect(new Set(codes), where).toEqual(new Set([ERROR_CODE]));
      expect(rest !== null, where).toBe(place.level === 'partition');
      if (rest === null) continue;
      // The handler's response to the rest of the request is merged with the injected errors, and lists each topic
      // once.
      const other = { ...walk, errorCode: 0, isTargeted: () => true };
      const done = splitRequest(shapes, rest, asked, other).answer;
      const joined = mergeResponses(done, answer, place.path, version);
      const [first] = place.path;
      expect(joined[first!.name], where).toHaveLength((done[first!.name] as unknown[]).length);
      expect(codesAt(throughTheWire(key, version, joined), place).sort(), where).toEqual(
        codes.flatMap(() => [0, ERROR_CODE]).sort(),
      );
    }
  });

  it('overwrites every error field in the response of the handler', () => {
    for (const { key, name, version, place } of places) {
      const { response } = shapesOf(key);
      const walk = { place, errorCode: ERROR_CODE, version, isTargeted: () => true };
      const edited = editResponse(response, sample(response), walk);
      const codes = codesAt(throughTheWire(key, version, edited!), place);
      expect(new Set(codes), `${name} ${version} ${place.level}`).toEqual(new Set([ERROR_CODE]));
    }
  });
});
