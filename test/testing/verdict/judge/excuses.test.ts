/**
 * Tests how far each excuse of the verdict table reaches. A row gives the facts of an excuse, and the facts of which each
 * alone must end it.
 */
import { expect, it } from 'vitest';
import { FACTS, type Facts } from '../../../../src/testing/verdict/judge/facts.ts';
import { judge, type Verdict } from '../../../../src/testing/verdict/judge/table.ts';

const FINDING: Facts = {
  ...{ mode: 'atLeastOnce', fault: 'slowAck', role: 'handler' },
  ...{ killed: 'no', cutOff: 'no', keepsRevoked: 'no' },
};
const RUN: Facts = {
  ...{ subject: 'run', mode: 'atLeastOnce', reach: 'arrived' },
  ...{ result: 'failed', compared: 'no', doubled: 'no' },
};
const FAILURE: Facts = {
  ...{ subject: 'failure', mode: 'atLeastOnce', reach: 'arrived' },
  ...{ sign: 'none', control: 'confirmed', role: 'handler', option: 'none', stalled: 'no' },
};
const POINT: Facts = {
  ...{ subject: 'point', reach: 'arrived', retried: 'no' },
  ...{ fault: 'failWrite', role: 'handler', fate: 'known', option: 'none' },
};
const ONCE = { mode: 'exactlyOnce' } as const;
const SEEDS = { mode: 'seeds' } as const;
const STUCK = { sign: 'stuck' } as const;

/** Returns the values of a fact that do not get `verdict`, each with its own. */
function exceptions(facts: Facts, name: keyof Facts, verdict: Verdict): string {
  return FACTS[name]
    .map((value) => [value, judge({ ...facts, [name]: value }).verdict])
    .flatMap(([value, found]) => (found === verdict ? [] : `${value}:${found}`))
    .sort()
    .join(' ');
}

function check(own: Facts, name: keyof Facts, verdict: Verdict, others: string, base: Facts): void {
  expect(exceptions({ ...base, ...own }, name, verdict)).toBe(others.split(' ').sort().join(' '));
}

type Row = [facts: Facts, name: keyof Facts, verdict: Verdict, others: string];

// biome-ignore format: one case a line
it.each<Row>([
  [{ subject: 'notResent' }, 'killed', 'fail', 'yes:pass'],
  [{ subject: 'notResent' }, 'fault', 'fail', 'failWrite:pass'],
  [{ subject: 'notFlushed' }, 'cutOff', 'fail', 'yes:pass'],
  [{ subject: 'notFlushed' }, 'killed', 'fail', ''],
  [{ subject: 'storedTwice' }, 'mode', 'note', 'exactlyOnce:fail'],
  [{ subject: 'storedTwice', ...ONCE }, 'killed', 'fail', 'yes:pass'],
  [{ subject: 'outputRepeated', killed: 'yes' }, 'mode', 'note', 'exactlyOnce:fail'],
  [{ subject: 'abortedRead', killed: 'yes' }, 'mode', 'note', 'exactlyOnce:fail'],
  [{ subject: 'transactionAbandoned', ...ONCE }, 'fault', 'note', 'none:fail'],
  [{ subject: 'commitBehind' }, 'fault', 'note', 'none:fail'],
  [{ subject: 'commitBackwards' }, 'fault', 'fail', 'redeliver:note secondMember:note'],
  [{ subject: 'commitNotOwned' }, 'keepsRevoked', 'fail', 'yes:note'],
  [{ subject: 'commitSkipped', killed: 'yes', cutOff: 'yes' }, 'mode', 'fail', 'seeds:note'],
  [{ subject: 'outputMissing', killed: 'yes', cutOff: 'yes' }, 'mode', 'fail', ''],
  [{ subject: 'sendErrorIgnored' }, 'role', 'pass', 'handler:fail unknown:open'],
  [{ subject: 'sendErrorIgnored', ...SEEDS }, 'role', 'note', ''],
])('for the finding %j, every %s gives "%s", except "%s"', (...row) => check(...row, FINDING));

// biome-ignore format: one case a line
it.each<Row>([
  [{}, 'fault', 'open', 'none:fail failWrite:pass'],
  [{ compared: 'yes' }, 'fault', 'open', 'none:fail failWrite:pass killWorker:pass'],
  [{ doubled: 'yes' }, 'fault', 'open', 'none:fail failWrite:pass rollingRestart:pass'],
  [{ compared: 'yes', result: 'stalled' }, 'fault', 'open', 'none:fail failWrite:pass'],
  [{ result: 'passed' }, 'fault', 'pass', ''],
  [SEEDS, 'fault', 'open', 'none:fail rollingRestart:fail killWorker:fail failWrite:pass slowAck:pass'],
  [{ ...SEEDS, compared: 'yes', doubled: 'yes' }, 'fault', 'open', 'none:fail rollingRestart:fail killWorker:pass failWrite:pass slowAck:pass'],
  [{ ...SEEDS, compared: 'yes', result: 'stalled' }, 'fault', 'open', 'none:fail rollingRestart:fail killWorker:fail failWrite:pass slowAck:fail'],
  [{ ...SEEDS, compared: 'yes', reach: 'none' }, 'fault', 'fail', ''],
])('for a failed run with %j, every %s gives "%s", except "%s"', (...row) => check(...row, RUN));

// biome-ignore format: one case a line
it.each<Row>([
  [{}, 'reach', 'fail', 'none:inconclusive begun:inconclusive capped:inconclusive'],
  [{}, 'role', 'fail', 'observer:note'],
  [{}, 'mode', 'fail', ''],
  [{}, 'control', 'open', 'failed:inconclusive lateAck:inconclusive unrepeated:inconclusive batches:note confirmed:fail'],
  [{}, 'sign', 'unprovable', 'finding:fail none:fail stuck:fail outputCopies:open uncommitted:inconclusive fixedCount:inconclusive'],
  [{ sign: 'finding', control: 'failed', role: 'observer' }, 'reach', 'fail', ''],
  [STUCK, 'control', 'fail', 'untried:open passed:open failed:unprovable lateAck:unprovable unrepeated:inconclusive'],
  [{ sign: 'uncommitted' }, 'option', 'inconclusive', 'accept:pass'],
  [{ reach: 'begun' }, 'stalled', 'inconclusive', 'yes:open'],
  [{ sign: 'fixedCount' }, 'stalled', 'inconclusive', ''],
  [{ subject: 'stall' }, 'control', 'fail', 'untried:inconclusive failed:inconclusive lateAck:inconclusive passed:open unrepeated:inconclusive'],
  [{ subject: 'stall' }, 'role', 'fail', 'observer:note'],
  [STUCK, 'role', 'fail', 'observer:note'],
  [{ ...SEEDS, role: 'observer' }, 'control', 'fail', 'untried:open failed:inconclusive lateAck:inconclusive'],
])('for a failure with %j, every %s gives "%s", except "%s"', (...row) => check(...row, FAILURE));

// biome-ignore format: one case a line
it.each<Row>([
  [{}, 'retried', 'pass', 'yes:unprovable'],
  [{}, 'role', 'pass', 'observer:inconclusive unknown:inconclusive feeder:unprovable'],
  [{}, 'fate', 'pass', 'unknown:inconclusive reported:inconclusive'],
  [{ role: 'source' }, 'fate', 'pass', 'unknown:note reported:unprovable'],
  [{ role: 'unknown', fate: 'unknown' }, 'fault', 'pass', 'failWrite:inconclusive'],
  [{ role: 'source', fate: 'unknown' }, 'option', 'pass', 'none:note'],
  [{ reach: 'none' }, 'fault', 'inconclusive', ''],
  [{ reach: 'begun' }, 'fault', 'inconclusive', 'failWrite:unprovable'],
  [{ reach: 'fetched' }, 'fault', 'inconclusive', 'badRecord:unprovable'],
  [{ reach: 'partial' }, 'fault', 'unprovable', ''],
])('for a point with %j, every %s gives "%s", except "%s"', (...row) => check(...row, POINT));
