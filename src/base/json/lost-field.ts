import { compactJson, type JsonMember } from './json-members.ts';

/** The fields that hold the data of records, in the REST proxy, the testing API and topics files. */
const DATA_FIELD = /^(?:records|entries|headers|data|(?:key|value)(?:Base64)?)$/;
/** In any other field, an empty list is data. */
const LIST_FIELD = /^(?:records|entries|headers)$/;

/** Describes a field whose data a later one of the same name would replace, or returns null. */
export function findLostField(members: readonly JsonMember[]): string | null {
  const texts = new Map<string, string>();
  for (const { name, text } of members) {
    const earlier = compactJson(texts.get(name) ?? 'null');
    const wasEmpty = earlier === 'null' || (earlier === '[]' && LIST_FIELD.test(name));
    const hadData = !wasEmpty && DATA_FIELD.test(name);
    if (hadData && earlier !== compactJson(text)) return `field ${name} occurs more than once`;
    texts.set(name, text);
  }
  return null;
}
