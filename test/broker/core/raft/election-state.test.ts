/** The content of `quorum-state`, as Apache Kafka 4.3.1 writes it. */
import { describe, expect, it } from 'vitest';
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import {
  decodeElectionState,
  encodeElectionState,
} from '../../../../src/broker/core/raft/election-state.ts';

const votedDirectoryId = 'JTxoDPvCQMe9ycOsNF7YkA';
const state = { leaderId: -1, leaderEpoch: 7, votedId: 2, votedDirectoryId };

describe('election state', () => {
  it('the election state includes the voted directory id with kraft.version 1', () => {
    const text = encodeElectionState(state, 1, [1, 2]);
    expect(text).toBe(
      `{"leaderId":-1,"leaderEpoch":7,"votedId":2,"votedDirectoryId":"${votedDirectoryId}","data_version":1}`,
    );
    expect(decodeElectionState(text)).toEqual(state);
  });

  it('the election state includes the voters instead with kraft.version 0', () => {
    const text = encodeElectionState(state, 0, [1, 2]);
    expect(text).toBe(
      '{"clusterId":"","leaderId":-1,"leaderEpoch":7,"votedId":2,"appliedOffset":0,' +
        '"currentVoters":[{"voterId":1},{"voterId":2}],"data_version":0}',
    );
    expect(decodeElectionState(text)).toEqual({ ...state, votedDirectoryId: ZERO_UUID });
  });

  it.each([0, 1])('the origin and the join state are kept with kraft.version %i', (version) => {
    const more = { origin: { epoch: 1, timestampMs: 5 }, joinState: 'catchingUp' } as const;
    const text = encodeElectionState({ ...state, ...more }, version, [1]);
    expect(decodeElectionState(text)).toMatchObject(more);
  });

  it.each([
    '',
    'x',
    '{}',
    'null',
    '"text"',
    '{"data_version":2,"leaderId":1,"leaderEpoch":1,"votedId":1}',
    '{"data_version":1,"leaderId":1,"leaderEpoch":1.5,"votedId":1}',
    '{"data_version":1,"leaderId":1,"leaderEpoch":1,"votedId":1,"votedDirectoryId":7}',
    '{"data_version":1,"leaderId":1,"leaderEpoch":1,"votedId":1,"votedDirectoryId":"short"}',
    '{"data_version":1,"leaderId":"1","leaderEpoch":1,"votedId":1}',
    '{"data_version":1,"leaderId":1,"leaderEpoch":1,"votedId":null}',
    '{"data_version":1,"leaderId":1,"leaderEpoch":1,"votedId":1,"origin":null}',
    '{"data_version":1,"leaderId":1,"leaderEpoch":1,"votedId":1,"origin":{"epoch":1}}',
    '{"data_version":1,"leaderId":1,"leaderEpoch":1,"votedId":1,"origin":{"timestampMs":1}}',
    '{"data_version":1,"leaderId":1,"leaderEpoch":1,"votedId":1,"joinState":"other"}',
  ])('the election state parser rejects %j', (text) => {
    expect(decodeElectionState(text)).toBeNull();
  });
});
