import { expect, it } from 'vitest';
import {
  chooseResponseType,
  isRequestType,
} from '../../../src/schema-registry/http/media-types.ts';

const NEWEST = 'application/vnd.schemaregistry.v1+json';

for (const [accept, type] of [
  [undefined, NEWEST],
  ['*/*', NEWEST],
  ['application/json', 'application/json'],
  ['application/*', NEWEST],
  [`application/json, ${NEWEST}`, NEWEST],
  [`${NEWEST};q=0.5, application/json`, 'application/json'],
  ['text/html, */*;q=0.1', NEWEST],
  ['text/html', null],
  ['application/json;q=0', null],
] as const) {
  it(String(accept), () => expect(chooseResponseType(accept)).toBe(type));
}

it('accepts the JSON media types, and a request without a content type', () => {
  const types = ['application/json; charset=utf-8', NEWEST, 'application/octet-stream'];
  for (const type of types) expect(isRequestType({ 'content-type': type })).toBe(true);
  expect(isRequestType({})).toBe(true);
  expect(isRequestType({ 'content-type': 'application/x-www-form-urlencoded' })).toBe(false);
});

it('rejects a browser request without a content type, because it needs no CORS preflight', () => {
  const origin = 'http://localhost:3000';
  for (const from of [{ origin }, { origin: 'null' }, { 'sec-fetch-site': 'cross-site' }]) {
    expect(isRequestType(from)).toBe(false);
    expect(isRequestType({ ...from, 'content-type': NEWEST })).toBe(true);
  }
});
