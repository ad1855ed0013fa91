/** Only the intact batches of a leader's response reach the Raft core. */
import { expect, it } from 'vitest';
import { encodeMetadataRecord } from '../../../src/broker/core/metadata/record-codec.ts';
import type { RaftRequest } from '../../../src/broker/core/raft/raft-message.ts';
import { toWireResponse } from '../../../src/broker/core/raft/raft-wire-response.ts';
import type { PeerOutcome } from '../../../src/broker/peers/peers.ts';
import type { QuorumHost } from '../../../src/broker/quorum/quorum-host.ts';
import { onRaftOutcome } from '../../../src/broker/quorum/quorum-ports.ts';
import { encodeMetadataBatch } from '../../../src/broker/storage/metadata-batch.ts';

const tag = { kind: 'raft', correlationId: 5, request: { kind: 'Fetch' } as RaftRequest } as const;

function commandFor(outcome: PeerOutcome<unknown>): unknown {
  const commands: unknown[] = [];
  const quorum = { onOutcome: (command: unknown) => commands.push(command) };
  onRaftOutcome(quorum as unknown as QuorumHost, tag, outcome);
  expect(commands).toHaveLength(1);
  return commands[0];
}

function fetched(batches: readonly Buffer[], over: object = {}): unknown {
  const leader = { errorCode: 0, leaderId: 1, leaderEpoch: 1, nodeEndpoints: [] };
  const position = { highWatermark: 0, logStartOffset: 0, divergingEpoch: null, snapshotId: null };
  const frame = Buffer.concat(batches);
  const response = { ...toWireResponse({ kind: 'Fetch', ...leader, ...position }, frame), ...over };
  return commandFor({ kind: 'replied', tag, response, frame });
}

function batch(baseOffset: number, value = encodeMetadataRecord({ kind: 'NoOpRecord' }, 0)) {
  const header = { baseOffset, leaderEpoch: 1, isControl: false, wallMs: 0 };
  return encodeMetadataBatch(header, [{ key: null, value }]);
}

const corrupt = batch(1).fill(0x55, 30, 31);

it.each([
  ['cut off', [batch(0), batch(1).subarray(0, 65)]],
  ['corrupt', [batch(0), corrupt, batch(2)]],
])('the batches before one that is %s are used', (_, batches) => {
  expect(fetched(batches)).toMatchObject({ kind: 'response', batches: [{ baseOffset: 0 }] });
});

it.each([
  ['a corrupt first batch', [corrupt, batch(2)], {}],
  ['a malformed record', [batch(0), batch(1, Buffer.from([1]))], {}],
  ['no partition', [], { responses: [] }],
])('a response with %s fails the request', (_, batches, over) => {
  expect(fetched(batches, over)).toEqual({
    kind: 'requestFailed',
    correlationId: 5,
    reason: 'malformed',
  });
});

it.each([
  ['unsupportedVersion', 'unsupportedVersion'],
  ['timedOut', 'disconnected'],
  ['disconnected', 'disconnected'],
] as const)('the failure %s reaches the core as %s', (reason, expected) => {
  expect(commandFor({ kind: 'failed', tag, reason })).toMatchObject({ reason: expected });
});

it('a record of an unknown type halts the node instead of being fetched again', () => {
  const newer = batch(1, Buffer.from([1, 99, 0, 0]));
  expect(() => fetched([batch(0), newer])).toThrow('has a metadata record of unknown type 99');
});
