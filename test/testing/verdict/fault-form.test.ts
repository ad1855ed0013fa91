/** The public fields of `POST /testing/chaos` carry every fault that a search asks for. */
import { expect, it } from 'vitest';
import { controlsOf, type Fault, kindOf } from '../../../src/testing/verdict/faults/fault.ts';
import { type FaultForm, faultOf, formOf } from '../../../src/testing/verdict/faults/fault-form.ts';

// biome-ignore format: one case a line
it.each<[Fault, string, FaultForm, string[]]>([
  [{ type: 'restart', step: { moment: 'write', action: 'loseAck' } }, 'rollingRestart', { moment: 'write', action: 'loseAck' }, []],
  [{ type: 'refuse' }, 'failWrite', {}, []],
  [{ type: 'refuse', count: 6 }, 'failWrite', { variant: 2 }, []],
  [{ type: 'delay', delayMs: 300 }, 'slowAck', { variant: 1 }, []],
  [{ type: 'kill', delayMs: 0 }, 'killWorker', { variant: 2 }, ['withhold']],
  [{ type: 'join', timing: 'heldAck' }, 'secondMember', { timing: 'heldAck' }, ['withhold']],
  [{ type: 'rewind', timing: 'heartbeat', evicts: true }, 'redeliver', { timing: 'heartbeat', variant: 2 }, ['rebalance', 'withhold']],
  [{ type: 'rewind', timing: 'immediate' }, 'redeliver', { timing: 'immediate' }, ['withhold']],
  [{ type: 'duplicate' }, 'redeliver', { timing: 'retry' }, ['withhold']],
  [{ type: 'rebalance', timing: 'lastRecord' }, 'redeliver', { timing: 'lastRecord', keepsCommits: true }, []],
  [{ type: 'withhold', durationMs: 0 }, 'secondMember', { stallMs: 0 }, []],
  [{ type: 'split', delayMs: 1500 }, 'redeliver', { splitMs: 1500 }, []],
  [{ type: 'refuse', count: 1, isSource: true }, 'failWrite', { variant: 0, isSource: true }, []],
  [{ type: 'fetchError' }, 'rollingRestart', { failsFetch: true }, []],
  [{ type: 'outage' }, 'failWrite', { isRetriable: true }, []],
  [{ type: 'outage', paused: [] }, 'failWrite', { isRetriable: true, paused: [] }, []],
  [{ type: 'refuse', count: 1, paused: [] }, 'failWrite', { variant: 0, paused: [] }, []],
  [{ type: 'insert', value: 'empty' }, 'badRecord', { value: 'empty' }, ['insert']],
  [{ type: 'insert', value: 'valid' }, 'badRecord', { value: 'valid' }, []],
  [{ type: 'rewind', timing: 'heldAck', isLater: true }, 'redeliver', { timing: 'heldAck', isLater: true }, ['rebalance', 'withhold']],
  [{ type: 'withhold', durationMs: 9, isLater: true }, 'secondMember', { stallMs: 9, isLater: true }, []],
  [{ type: 'copy', topics: ['bills'], ackDelayMs: 9 }, 'redeliver', { copiedTopics: ['bills'], stallMs: 9 }, []],
])('the fault %j is requested as %s with %j, and has the controls %j', (fault, kind, form, controls) => {
  expect([kindOf(fault), formOf(fault)]).toEqual([kind, form]);
  expect(faultOf(kindOf(fault), form)).toEqual(fault);
  expect(controlsOf(fault, 100).map(({ type }) => type)).toEqual(controls);
});
