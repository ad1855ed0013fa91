/** Reads the file of `--topics`: a JSON object in the format of the test libraries' `topics` option. */

import { messageOf } from '../../base/error-message.ts';
import { isObject } from '../../base/json/is-object.ts';
import { jsonMembers } from '../../base/json/json-members.ts';
import { findJsonError } from '../../base/json/lossless-json.ts';
import { UserError } from '../../base/user-error.ts';
import { DATA_FILE_BYTES_MAX, readUserText } from '../../platform/files/user-file.ts';
import { overridesFrom } from '../../start/node-properties.ts';
import { topicFromJson } from '../topics/json-records.ts';
import type { NewRecord } from '../topics/record-types.ts';
import { checkRecord } from '../topics/records.ts';
import { checkTopic } from '../topics/topic-helpers.ts';
import type { TestTopic } from '../topics/topic-types.ts';

export type TopicsFile = {
  readonly path: string;
  readonly topics: Readonly<Record<string, TestTopic>>;
};

const EXAMPLE = '{ "orders": { "partitions": 3 } }';
/** Matches a document marker, a list item or a key, after any comments. */
const YAML_START = /^(?:\s*#[^\n]*\n)*\s*(?:---|- |[\w.-]+:(?:\s|$))/;
const STRIMZI_KIND = /\bkind"?\s*:\s*["']?KafkaTopic\b/;

/** Validates all that needs no broker, so that a bad file fails before a data directory is formatted. */
export function readTopicsFile(path: string): TopicsFile {
  const json = readUserText(path, { bytesMax: DATA_FILE_BYTES_MAX });
  try {
    return { path, topics: Object.fromEntries(topicsOf(json)) };
  } catch (error) {
    // A record's value may be such a resource.
    if (STRIMZI_KIND.test(json) && !/\brecords"?\s*:/.test(json)) {
      throw new UserError(
        `${path} has Strimzi's KafkaTopic resources, but must be JSON such as ${EXAMPLE}. ` +
          "Under each topic's spec.topicName, or else its metadata.name, copy partitions and config from its spec. " +
          'Write replicas as replicationFactor only if you start that many brokers',
      );
    }
    if (!(error instanceof SyntaxError)) throw new UserError(`${path}: ${messageOf(error)}`);
    const reason = YAML_START.test(json)
      ? `it looks like YAML, but must be JSON such as ${EXAMPLE}. If it has that structure, ` +
        "convert it with yq -o json FILE, or with yq . FILE if your yq is Debian's"
      : (findJsonError(json) ?? error.message);
    throw new UserError(`${path} is not JSON: ${reason}`);
  }
}

function topicsOf(json: string): Map<string, TestTopic> {
  const parsed: unknown = JSON.parse(json);
  if (!isObject(parsed) || Object.values(parsed).some(Array.isArray)) {
    throw new TypeError(`expected an object of topics, such as ${EXAMPLE}`);
  }
  const topics = new Map<string, TestTopic>();
  for (const { name, text } of jsonMembers(json)) {
    if (topics.has(name)) throw new TypeError(`topic ${name} is listed twice`);
    const given: TestTopic = JSON.parse(text);
    checkTopic(name, given);
    try {
      topics.set(name, checked(topicFromJson(given, text)));
    } catch (error) {
      throw new TypeError(`topic ${name}: ${messageOf(error)}`);
    }
  }
  return topics;
}

function checked(topic: TestTopic): TestTopic {
  overridesFrom(topic.config ?? {});
  // Records with a schema are checked when the schema registry is running.
  if (topic.keySchema !== undefined || topic.valueSchema !== undefined) return topic;
  for (const [at, record] of (topic.records ?? []).entries()) {
    try {
      checkRecord(record as NewRecord);
    } catch (error) {
      throw new TypeError(`record ${at + 1}: ${messageOf(error)}`);
    }
  }
  return topic;
}
