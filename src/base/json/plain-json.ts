import { isJsonObject, type Json, JsonNumber, parseJson } from './lossless-json.ts';

/**
 * Parses JSON text into plain objects and arrays, as `JSON.parse` does, but `numberOf` converts each number, with all
 * its digits.
 * @throws JsonSyntaxError
 */
export function parsePlainJson(text: string, numberOf: (number: JsonNumber) => unknown): unknown {
  const plain = (json: Json): unknown => {
    if (json instanceof JsonNumber) return numberOf(json);
    if (Array.isArray(json)) return json.map(plain);
    if (!isJsonObject(json)) return json;
    return Object.fromEntries([...json].map(([name, member]) => [name, plain(member)]));
  };
  return plain(parseJson(text));
}
