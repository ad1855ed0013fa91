/**
 * The media types of the v2 API. `application/vnd.kafka.json.v2+json` names the embedded record format, the API version
 * and the serialization of the body. Each of these parts is optional.
 */

import type { IncomingHttpHeaders } from 'node:http';
import { statusText } from '../http/service-app.ts';
import { type EmbeddedFormat, findFormat } from './embedded-format.ts';
import { RestError } from './rest-error.ts';

const KAFKA_TYPE =
  /^application\/vnd\.kafka(?:\.(binary|json|avro|jsonschema|protobuf))?(?:\.v2)?(?:\+json)?$/;
const PLAIN_TYPES: readonly string[] = ['application/json', 'application/octet-stream'];

export const V2_TYPE = 'application/vnd.kafka.v2+json';

/** Returns the embedded format of a request's records. The default is binary. */
export function formatOfBody({ 'content-type': contentType }: IncomingHttpHeaders): EmbeddedFormat {
  const type = nameOf(contentType ?? 'application/json');
  const match = KAFKA_TYPE.exec(type);
  if (match === null && !PLAIN_TYPES.includes(type)) throw new RestError(415, statusText(415));
  return match?.[1] === undefined ? 'binary' : findFormat(match[1])!;
}

/**
 * Parses the Accept header. Returns the embedded record formats that it names (`formats`), and whether it also has a
 * type that allows any format (`takesAny`). Throws a 406 error if it accepts no v2 media type.
 */
export function acceptedOf({ accept }: IncomingHttpHeaders): {
  readonly formats: readonly EmbeddedFormat[];
  readonly takesAny: boolean;
  /** The content type for a response without records. */
  readonly contentType: string;
} {
  const types = (accept ?? '*/*').split(',').map(nameOf);
  const formats: EmbeddedFormat[] = [];
  let takesAny = false;
  let takesKafka = false;
  for (const type of types) {
    const match = KAFKA_TYPE.exec(type);
    if (match?.[1] !== undefined) formats.push(findFormat(match[1])!);
    const isWildcard = type === '*/*' || type === 'application/*';
    if (match !== null || isWildcard) takesKafka = true;
    if (match?.[1] === undefined && (match !== null || isWildcard || PLAIN_TYPES.includes(type))) {
      takesAny = true;
    }
  }
  if (!takesAny && formats.length === 0) throw new RestError(406, statusText(406));
  return { formats, takesAny, contentType: takesKafka ? V2_TYPE : 'application/json' };
}

function nameOf(type: string): string {
  return type.split(';')[0]!.trim().toLowerCase();
}
