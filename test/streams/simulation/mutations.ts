/** Deliberate bugs in the runtime. The simulation must detect each one. */
import { Producer } from '../../../src/client/producer/producer.ts';
import { Task } from '../../../src/streams/core/task/task.ts';
import { Instance } from '../../../src/streams/runtime/instance.ts';
import { type HostedTask, TaskSet } from '../../../src/streams/runtime/task-set.ts';
import { type Mutation, replace } from '../../simulator/mutation.ts';
import type { Mode } from './simulation.ts';

const EXACTLY_ONCE: Mode = { exactlyOnce: true, groupProtocol: 'classic', hasAsyncStep: true };

type StreamsMutation = Mutation & {
  readonly mode: Mode;
  /** The seed at which the search begins. A seed that is known to reveal the bug keeps the test short. */
  readonly firstSeed?: number;
};

export const STREAMS_MUTATIONS: readonly StreamsMutation[] = [
  {
    bug: 'a transaction commits offsets without the member id, so that a zombie is not fenced',
    mode: { ...EXACTLY_ONCE, groupProtocol: 'streams' },
    apply: () =>
      replace<'sendOffsets', Producer['sendOffsets']>(
        Producer.prototype,
        'sendOffsets',
        (original) =>
          function (this: Producer, offsets, { groupId }) {
            return original.call(this, offsets, { groupId, memberId: '', generationId: -1 });
          },
      ),
  },
  {
    bug: 'a rollback keeps uncommitted writes in the local state',
    firstSeed: 68,
    mode: EXACTLY_ONCE,
    apply: () =>
      replace<'close', (hosted: HostedTask) => void>(
        TaskSet.prototype,
        'close',
        (original) =>
          function (this: TaskSet, hosted) {
            hosted.running?.task.state.commit();
            original.call(this, hosted);
          },
      ),
  },
  {
    bug: 'an instance does not commit before a rebalance',
    // The records of a revoked task must be in the open transaction, which then commits without that task's offsets.
    mode: { ...EXACTLY_ONCE, hasAsyncStep: false },
    apply: () =>
      replace<'commit', (checkpoints: boolean) => Promise<void>>(
        Instance.prototype,
        'commit',
        (original) =>
          async function (this: Instance, checkpoints) {
            if (this.phase !== 'rebalancing') await original.call(this, checkpoints);
          },
      ),
  },
  {
    bug: 'offsets are committed while records are still in the record cache or in async calls',
    firstSeed: 3,
    mode: { exactlyOnce: false, groupProtocol: 'classic', hasAsyncStep: true },
    apply: () => replace<'flush', () => boolean>(Task.prototype, 'flush', () => () => true),
  },
];
