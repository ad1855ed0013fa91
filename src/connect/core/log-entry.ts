import { isObject } from '../../base/json/is-object.ts';

/** A record of the config topic or the status topic, as text. A null `value` is a tombstone. */
export type LogEntry = { readonly key: string; readonly value: string | null };

/** Returns the members of a JSON object, or null if the text is anything else. */
export function parseObject(text: string): Readonly<Record<string, unknown>> | null {
  try {
    const json: unknown = JSON.parse(text);
    return isObject(json) ? json : null;
  } catch {
    return null;
  }
}
