/**
 * The complete list of recorded steps in which Odradek's worker deliberately differs from Apache Kafka 4.3.1, by the
 * step's number in rest-routes.jsonl.gz. docs/reference/connect-differences.md describes each group.
 */

/** The response has this status, and its message matches. */
type Rejection = readonly [status: number, message: RegExp];
/** The validation reports exactly these settings as invalid, with a first message that matches. */
type Errors = Readonly<Record<string, RegExp>>;

const OBJECT = /must be a JSON object/;
const NO_BODY = /needs a JSON object as its body/;
const SCALAR = /must be a string, a number or a boolean/;
const UNKNOWN_CLASS = /Failed to find any \w+ class that matches .*The available classes are: /;

/** A bad request gets a 4xx status and says what is wrong. Java responds with 500, often with a parser's exception. */
const CLIENT_ERRORS: Record<number, Rejection> = {
  22: [404, /^Unknown plugin java.lang.String/],
  35: [400, /contains no connector type/],
  36: [400, UNKNOWN_CLASS],
  39: [400, OBJECT],
  72: [400, NO_BODY],
  73: [400, /is not valid JSON/],
  74: [400, OBJECT],
  75: [400, OBJECT],
  76: [400, /"config" must be a JSON object/],
  77: [400, /"config" must be a JSON object/],
  82: [400, /unknown field "more": expected name, config, initial_state/],
  83: [400, /unknown field "connector.class"/],
  84: [400, /must be RUNNING, PAUSED or STOPPED/],
  89: [400, SCALAR],
  90: [400, SCALAR],
  94: [400, SCALAR],
  96: [400, NO_BODY],
  198: [400, NO_BODY],
  202: [400, /should be a non-negative value/],
  203: [400, /expected to be a Long value/],
  204: [400, /expected to be a Long value/],
  205: [400, /should either be null or contain the key 'position'/],
  206: [400, /should contain the key 'filename'/],
  207: [400, /field more contains MAP/],
  255: [400, /need to be between 0 and/],
};

/** Java accepts an offset without a partition, and a patch that gives the connector a second name. */
const REJECTED_CHANGES: Record<number, Rejection> = {
  201: [400, /needs a "partition"/],
  302: [400, /doesn't match connector name in the URL/],
};

/** The status is the same. Java's message prints its own objects, or the config with its passwords. */
const OTHER_MESSAGES: Record<number, Rejection> = {
  81: [400, /contains no connector type: set connector.class/],
  86: [400, UNKNOWN_CLASS],
};

/** Validation finds errors that Java reports only when the config is submitted or its task starts, or with status 500. */
const MORE_ERRORS: Record<number, Errors> = {
  43: { topic: /Missing required configuration/ },
  57: { 'transforms.a.predicate': /not listed in predicates/ },
  62: {
    'topic.creation.default.partitions': /Missing required configuration/,
    'topic.creation.default.replication.factor': /Missing required configuration/,
  },
  63: { 'topic.creation.default.partitions': /must be positive/ },
  64: { 'producer.override.acks': /must be one of/ },
  70: { 'consumer.override.max.poll.records': /Not a number of type INT/ },
};

/** The same settings are invalid. The messages list the known classes, and do not quote Java's exceptions. */
const OTHER_ERRORS: Record<number, Errors> = {
  46: { 'value.converter': UNKNOWN_CLASS },
  47: { 'value.converter': UNKNOWN_CLASS },
  // Java stops at the unknown version, and omits the remaining settings.
  50: {
    'connector.class': /version range \[9.9,9.9\]/,
    'connector.plugin.version': /available versions: \[4.4.0\]/,
  },
  53: { 'transforms.a.type': UNKNOWN_CLASS },
  54: { 'transforms.a.type': /Cast is incomplete. Use one of: / },
  55: { 'transforms.a.spec': /Missing required configuration/ },
  56: { 'transforms.a.spec': /Cannot cast to y/ },
  68: { 'topics.regex': /Invalid regex/ },
};

export const REJECTIONS: Record<number, Rejection> = {
  ...CLIENT_ERRORS,
  ...REJECTED_CHANGES,
  ...OTHER_MESSAGES,
};
export const VALIDATION_ERRORS: Record<number, Errors> = { ...MORE_ERRORS, ...OTHER_ERRORS };

const RESTART = {
  key: 'restart-connector-lines',
  value: { 'include-tasks': false, 'only-failed': false },
};

/** The records that Odradek writes to the config topic in place of Java's. */
export const OTHER_CONFIG_RECORDS: Record<number, object[]> = {
  // Java restarts a connector without a record, and writes an unchanged config again.
  162: [RESTART],
  178: [RESTART],
  // The patch was rejected.
  303: [],
};

/** The settings that Odradek's FileStreamSource has beyond Kafka's. */
export const OWN_SETTINGS: readonly string[] = ['charset', 'behavior.on.invalid.bytes'];
