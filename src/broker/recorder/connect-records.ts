/**
 * Recognizes the records of Kafka Connect that can hold passwords, and overwrites their values. It goes by a record's key
 * and value, because the topics can have any name. The whole value goes, because any setting can hold a secret.
 */
import { crc32c } from '../../base/crc32c.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import {
  batchSizeBytes,
  CRC_START,
  compressionType,
  crc,
  HEADER_SIZE_BYTES,
  hasWholeBatch,
  isControlBatch,
  setCrc,
} from '../../protocol/records/record-batch.ts';
import { decompressedBytesMaxFor, RecordCursor } from '../../protocol/records/record-cursor.ts';

/** The keys of the config topic that applications use too, so that the value must decide. */
const COMMON_KEYS = 'connector-|task-|commit-|session-key$';
const OWN_KEYS =
  'target-state-|restart-connector-|tasks-fencing-|logger-cluster-|status-(?:connector|task|topic)-';
const CONNECT_KEY = new RegExp(`^(?:(${COMMON_KEYS})|${OWN_KEYS})`);
/** The first letters of those keys, which rule out most other records without a conversion to text. */
const FIRST_LETTERS = Buffer.from('clrst');
/** A worker stores no config of a connector or a task without its class. */
const CONFIG_VALUE = /^\{"properties":\{.*"(?:connector|task)\.class":/s;
/** The session key of Java workers. */
const SESSION_KEY_VALUE = /"algorithm":"Hmac/;
const COMMIT_VALUE = /^\{"tasks":\d+\}$/;
/** The message of a failure can quote a URL. */
const TRACE_MEMBER = '"trace":"';
const PARTIAL_CONFIG = /(?:connector|task)-.{1,300}\{"properties":\{/s;
const FILLER = '*';

/** `secrets` implies that the batches are Connect's. */
export type ConnectContent = 'none' | 'harmless' | 'secrets';

const cursor = new RecordCursor();

/** Examines the batches in `bytes`, the compressed ones only if `decompresses` says so. The last one may be partial. */
export function findConnectContent(bytes: Buffer, decompresses: () => boolean): ConnectContent {
  let found: ConnectContent = 'none';
  let at = 0;
  for (; hasWholeBatch(bytes, at, bytes.length); at += batchSizeBytes(bytes, at)) {
    if (compressionType(bytes, at) !== 0 && !decompresses()) continue;
    const content = visitSecrets(bytes, at, () => {});
    if (content === 'secrets') return content;
    if (content === 'harmless') found = content;
  }
  return at < bytes.length && PARTIAL_CONFIG.test(bytes.toString('latin1', at)) ? 'secrets' : found;
}

/**
 * Overwrites the secrets in place, and a partial batch at the end. A batch keeps its size, and its CRC stays valid or
 * invalid. Returns false if a secret is in a compressed batch, whose size would change.
 */
export function overwriteSecrets(bytes: Buffer): boolean {
  let at = 0;
  for (; hasWholeBatch(bytes, at, bytes.length); at += batchSizeBytes(bytes, at)) {
    if (compressionType(bytes, at) !== 0) {
      if (visitSecrets(bytes, at, () => {}) === 'secrets') return false;
      continue;
    }
    const sum = (): number => crc32c(bytes, at + CRC_START, at + batchSizeBytes(bytes, at));
    const isIntact = sum() === crc(bytes, at);
    if (isIntact) visitSecrets(bytes, at, (value) => value.fill(FILLER));
    else bytes.fill(FILLER, at + HEADER_SIZE_BYTES, at + batchSizeBytes(bytes, at));
    setCrc(bytes, at, isIntact ? sum() : ~sum() >>> 0);
  }
  bytes.fill(FILLER, Math.min(at + HEADER_SIZE_BYTES, bytes.length));
  return true;
}

/** Connect's topics have no other records, so a batch is read only as far as its first foreign record. */
function visitSecrets(bytes: Buffer, at: number, visit: (value: Buffer) => void): ConnectContent {
  if (isControlBatch(bytes, at)) return 'none';
  let found: ConnectContent = 'none';
  try {
    cursor.reset(bytes, at, decompressedBytesMaxFor(0));
    while (cursor.next()) {
      const key = matchKey();
      if (key === null) break;
      const isCommonKey = key[1] !== undefined;
      const text = cursor.value()?.toString('latin1') ?? '';
      const secret = key[1] === 'session-key' ? SESSION_KEY_VALUE : CONFIG_VALUE;
      if (isCommonKey ? secret.test(text) : text.includes(TRACE_MEMBER)) {
        visit(cursor.value()!);
        found = 'secrets';
      } else if (isCommonKey && text !== '' && !COMMIT_VALUE.test(text)) break;
      else if (found === 'none' && (text !== '' || key[1] !== 'task-')) found = 'harmless';
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
  }
  cursor.clear();
  return found;
}

function matchKey(): RegExpExecArray | null {
  if (cursor.keySizeBytes <= 0 || !FIRST_LETTERS.includes(cursor.bytes[cursor.keyStart]!))
    return null;
  return CONNECT_KEY.exec(cursor.key()!.toString('latin1'));
}
