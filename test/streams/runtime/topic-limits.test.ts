/** Which records an instance expects the broker to refuse. A wrong refusal diverts a good record to `onError`. */
import { expect, it } from 'vitest';
import { CompressionType } from '../../../src/protocol/compression/compression.ts';
import { TopicLimits } from '../../../src/streams/runtime/output/topic-limits.ts';

const HOUR_MS = 3_600_000;
const CONFIG = {
  'max.message.bytes': '200',
  'message.timestamp.type': 'CreateTime',
  'message.timestamp.after.max.ms': `${HOUR_MS}`,
  'cleanup.policy': 'delete',
};
type Case = {
  config?: object;
  key?: null;
  bytes?: number;
  headerBytes?: number;
  aheadMs?: number;
  inputAheadMs?: number;
  codec?: CompressionType;
};

// A batch with a key of one byte and a value of 129 has 200 bytes.
it.each<[Case, string | null]>([
  [{ bytes: 129 }, null],
  [{ bytes: 130 }, 'MESSAGE_TOO_LARGE'],
  [{ headerBytes: 130 }, 'MESSAGE_TOO_LARGE'],
  [{ bytes: 1000, codec: CompressionType.GZIP }, null],
  [{ key: null }, null],
  [{ config: { 'cleanup.policy': 'compact' } }, null],
  [{ key: null, config: { 'cleanup.policy': 'compact,delete' } }, 'INVALID_RECORD'],
  [{ aheadMs: HOUR_MS / 2 }, null],
  [{ aheadMs: 2 * HOUR_MS }, 'INVALID_TIMESTAMP'],
  [{ aheadMs: 2 * HOUR_MS, inputAheadMs: HOUR_MS }, null],
  [{ aheadMs: 2 * HOUR_MS, config: { 'message.timestamp.type': 'LogAppendTime' } }, null],
  [
    { aheadMs: -2 * HOUR_MS, config: { 'message.timestamp.before.max.ms': `${HOUR_MS}` } },
    'INVALID_TIMESTAMP',
  ],
])('a record with %j is refused with %s', async (given, code) => {
  const {
    config,
    key = 'k',
    bytes = 0,
    headerBytes,
    aheadMs = 0,
    inputAheadMs,
    codec = CompressionType.NONE,
  } = given;
  const configs = Object.entries({ ...CONFIG, ...config }).map(([name, value]) => ({
    name,
    value,
  }));
  const admin = {
    configs: { describe: async () => [{ resourceName: 't', errorCode: 0, configs }] },
  };
  const limits = new TopicLimits(admin as never, ['t'], codec);
  await limits.refresh();
  const nowMs = Date.now();
  if (inputAheadMs !== undefined) limits.noteInputTime(nowMs + inputAheadMs);
  const headers = headerBytes === undefined ? [] : [{ key: 'h', value: Buffer.alloc(headerBytes) }];
  const check = () => limits.check('t', nowMs + aheadMs, key, Buffer.alloc(bytes), headers);
  if (code === null) expect(check).not.toThrow();
  else expect(check).toThrow(code);
});
