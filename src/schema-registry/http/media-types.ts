/**
 * The registry's media types: three names for JSON. Responses use the versioned one unless the client asks for another.
 */
import type { IncomingHttpHeaders } from 'node:http';

/** The response types, in the order of preference for equal quality values. */
const RESPONSE_TYPES: readonly string[] = [
  'application/vnd.schemaregistry.v1+json',
  'application/vnd.schemaregistry+json',
  'application/json',
];
/** The request types. Some clients label JSON as `application/octet-stream`. */
const REQUEST_TYPES: readonly string[] = [...RESPONSE_TYPES, 'application/octet-stream'];

type Range = { readonly type: string; readonly quality: number };

/** Returns the response type for an Accept header, or null if the client accepts none of them. */
export function chooseResponseType(accept: string | undefined): string | null {
  if (accept === undefined || accept.trim() === '') return RESPONSE_TYPES[0]!;
  const ranges = accept.split(',').map(parseRange);
  let best: Range | null = null;
  for (const type of RESPONSE_TYPES) {
    const quality = qualityOf(type, ranges);
    if (quality > (best?.quality ?? 0)) best = { type, quality };
  }
  return best?.type ?? null;
}

/**
 * Returns whether a request's content type is acceptable. A missing type counts as JSON, except from a browser: a web
 * page can send an untyped body to any server without a CORS preflight.
 */
export function isRequestType(headers: IncomingHttpHeaders): boolean {
  const { origin, 'content-type': contentType, 'sec-fetch-site': site } = headers;
  if (contentType === undefined) return origin === undefined && site === undefined;
  return REQUEST_TYPES.includes(typeOf(contentType));
}

function parseRange(text: string): Range {
  const quality = Number(/;\s*q\s*=\s*([\d.]+)/i.exec(text)?.[1] ?? 1);
  return { type: typeOf(text), quality };
}

function typeOf(text: string): string {
  return text.split(';', 1)[0]!.trim().toLowerCase();
}

/** Returns the quality value of a type. The most specific matching range applies. */
function qualityOf(type: string, ranges: readonly Range[]): number {
  for (const wanted of [type, 'application/*', '*/*']) {
    const found = ranges.find((range) => range.type === wanted);
    if (found !== undefined) return found.quality;
  }
  return 0;
}
