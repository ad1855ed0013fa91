import { orElse } from '../or-else.ts';
import { isObject } from './is-object.ts';

/** Returns the value of a JSON text, or null if the text is not JSON. */
export function tryParseJson(text: string): unknown {
  return orElse(() => JSON.parse(text), null);
}

/** Returns the members of a JSON object, or null if the text is anything else. */
export function tryParseObject(text: string): Readonly<Record<string, unknown>> | null {
  const json = tryParseJson(text);
  return isObject(json) ? json : null;
}
