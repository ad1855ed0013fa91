/** The tier's rules for overlapping and diverged segments, and for a claim that cannot be read. */
import { expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { Ownership } from '../../../../src/broker/core/tiering/ownership.ts';
import {
  findObsoleteSegments,
  retainedStartOffset,
} from '../../../../src/broker/core/tiering/remote-retention.ts';
import { RemoteSegments } from '../../../../src/broker/core/tiering/remote-segments.ts';
import {
  decodeClaimEvent,
  SegmentState,
} from '../../../../src/broker/core/tiering/segment-event.ts';
import { ProtocolError } from '../../../../src/protocol/protocol-error.ts';

/** A segment is `START-END`, then `e` and its epoch unless that is 0, then `?` if unfinished. It has one byte a record. */
function tierWith(text: string): RemoteSegments {
  const segments = new RemoteSegments();
  for (const id of text.split(' ')) {
    const [startOffset = 0, endOffset = 0, leaderEpoch = 0] = id.match(/\d+/g)!.map(Number);
    const segment = {
      ...{
        id,
        startOffset,
        endOffset,
        sizeBytes: endOffset - startOffset,
        epochs: [{ leaderEpoch, startOffset }],
      },
      ...{
        owner: { name: 't', id: '', partition: 0 },
        maxTimestamp: 0,
        startedAtMs: 0,
        isTxnIndexEmpty: true,
        customMetadata: null,
      },
    };
    segments.apply({ ...segment, state: SegmentState.COPY_STARTED });
    if (!id.endsWith('?')) segments.apply({ ...segment, state: SegmentState.COPY_FINISHED });
  }
  return segments;
}

/** Epoch 1 begins at offset 30, so a segment of epoch 0 has another history from there on. */
const LOG = {
  startOffset: 0,
  localStartOffset: 0,
  endOffset: 50,
  epochs: [
    { leaderEpoch: 0, startOffset: 0 },
    { leaderEpoch: 1, startOffset: 30 },
  ],
};

it.each([
  ['0-10 10-20 20-30', 25, 10],
  ['0-10 10-20 20-30', 26, 0],
  ['0-10 1-11 2-12', 15, 0],
  ['0-20 20-90', 16, 0],
  ['0-10 20-30', 0, 10],
])(
  'with the segments %s and five local bytes, retention.bytes=%i moves the start to %i',
  (text, bytesMax, expected) => {
    expect(
      retainedStartOffset(tierWith(text), LOG, {
        bytesMax,
        localOnlyBytes: 5,
        isExpired: () => false,
      }),
    ).toBe(expected);
  },
);

it.each([
  ['0-10 0-11', 0, ['0-10']],
  ['10-20? 10-20', 14, []],
  ['10-20? 10-20', 15, ['10-20?']],
  ['10-20? 10-19', 15, []],
  ['10-20? 10-40', 15, []],
])('of %s, a log that starts at 10 deletes after %i minutes: %j', (text, minutes, expected) => {
  const obsolete = findObsoleteSegments(
    tierWith(text),
    { ...LOG, startOffset: 10 },
    minutes * 60_000,
  );
  expect(obsolete.map(({ id }) => id)).toEqual(expected);
});

it.each([
  [5, 0, '10-20e1'],
  [20, 1, undefined],
  [5, 2, undefined],
])('a log that ends at %i in epoch %i continues after %s', (endOffset, epoch, expected) => {
  expect(tierWith('0-10 10-20e1 12-15e1 15-40').findContinuation(endOffset, epoch)?.id).toBe(
    expected,
  );
});

it.each([
  [2, 0, 0],
  [1, 4, 0],
  [1, 0, 1],
])('an event with frame version %i, type %i and version %i is not skipped', (...header) => {
  expect(() => decodeClaimEvent(Buffer.from(header))).toThrow(ProtocolError);
});

it.each([
  [true, 'write'],
  [false, 'wait'],
])('a broker replaces a damaged claim only if it has written one: %s', (hasWritten, expected) => {
  const ownership = new Ownership(new Prng(1), 1000, new Set());
  const stepAfter = (stored: 'missing' | 'damaged'): string => {
    const step = ownership.decide({ stored, startMs: 0, endMs: 0, takeover: 0, firstOffset: 0 });
    if (step.kind !== 'publish') return step.kind;
    ownership.replay(step.event, 0);
    return stepAfter(stored);
  };
  if (hasWritten) expect(stepAfter('missing')).toBe('write');
  expect(stepAfter('damaged')).toBe(expected);
});
