/** Tests the guesses that take a client for the test's own, because each of them excuses a failure. */
import { expect, it } from 'vitest';
import { isAccepted } from '../../../../src/testing/verdict/findings/acceptance.ts';
import type { AuditFinding } from '../../../../src/testing/verdict/findings/report-types.ts';
import {
  isAmong,
  isCarelessFeeder,
  isSource,
  mayMistakeInput,
  roleOfReader,
  roleOfWriter,
} from '../../../../src/testing/verdict/model/roles.ts';
import type { Reader, Scene, Writer } from '../../../../src/testing/verdict/model/traffic.ts';
import { BILLING, FEEDER, OBSERVER, OUTPUT, readerOf, sceneOf } from './trials.ts';

const MAILER = readerOf('bills mailer');
const LATE_OUTPUT = { ...OUTPUT, hasBusyInput: false };
const MAIL = { ...FEEDER, name: 'mails test' };

// biome-ignore format: one case a line
it.each<[string, Reader, Partial<Scene>, string]>([
  ['a write has followed it', { ...BILLING, commits: 'never', hasLeft: true }, {}, 'handler'],
  ['it leaves without a commit', OBSERVER, {}, 'observer'],
  ['it leaves a declared input without a commit', OBSERVER, { inputs: ['orders'] }, 'handler'],
  ['it stays without a commit', { ...OBSERVER, hasLeft: false }, {}, 'unknown'],
  ['it leaves after a commit', { ...OBSERVER, commits: 'directly' }, {}, 'unknown'],
  ['it reads only an output', MAILER, {}, 'observer'],
  ['it reads only a declared output', MAILER, { writers: [], outputs: ['bills'] }, 'observer'],
  ['it reads what followed a finished read', MAILER, { writers: [LATE_OUTPUT] }, 'unknown'],
  ['its group also reads an input', MAILER, { readers: [readerOf('mails mailer')] }, 'unknown'],
])('the role of a reader if %s', (_, reader, { readers = [BILLING], ...fields }, name) => {
  expect(roleOfReader(sceneOf({ ...fields, readers: [...readers, reader] }), reader).name).toBe(name);
});

const AFTER_MAILER = { ...MAIL, inputs: [MAILER.name] };
const MONITOR = [readerOf('orders monitor'), readerOf('bills monitor')];
const SHARED = { ...OUTPUT, inputs: [BILLING.name, 'orders monitor'] };

// biome-ignore format: one case a line
it.each<[string, Reader[], Writer[], { grows?: boolean; isCopy?: boolean }, string]>([
  ['only its time links a write to it', [MAILER], [OUTPUT, AFTER_MAILER], {}, 'outlivesTest'],
  ['that write grows with the repeat', [MAILER], [OUTPUT, AFTER_MAILER], { grows: true }, 'precedesWrite'],
  ['that write has its key', [MAILER], [OUTPUT, { ...AFTER_MAILER, echoesInput: true }], {}, 'precedesWrite'],
  ['that write came before its commit', [MAILER], [OUTPUT, { ...AFTER_MAILER, hasBusyInput: true }], {}, 'precedesWrite'],
  ['it reads an input, and leaves without a commit', [OBSERVER], [{ ...MAIL, inputs: [OBSERVER.name] }], {}, 'precedesWrite'],
  ["it reads another group's input and output", MONITOR, [SHARED], {}, 'monitorsGroup'],
  ['that output grows with the repeat', MONITOR, [SHARED], { grows: true }, 'precedesWrite'],
  ['that output grows with a copy', MONITOR, [SHARED], { grows: true, isCopy: true }, 'monitorsGroup'],
  ['it reads only that input', [MONITOR[0]!, MAILER], [SHARED], {}, 'precedesWrite'],
  ['the other group reads that output too', [...MONITOR, readerOf('bills billing')], [SHARED], {}, 'precedesWrite'],
  ['it alone causes that output', MONITOR, [{ ...OUTPUT, inputs: ['orders monitor'] }], {}, 'precedesWrite'],
  ["it reads that output, but not the other group's input", [readerOf('mails monitor'), MONITOR[1]!], [OUTPUT], {}, 'noSign'],
])("the reason for a reader's role after a repeat if %s", (_, readers, writers, { grows, isCopy = false }, reason) => {
  const scene = sceneOf({ readers: [BILLING, ...readers], writers: [FEEDER, ...writers] });
  const grown = grows ? writers.slice(-1) : [];
  expect(roleOfReader(scene, readers[0]!, { grown, isCopy }).reason).toBe(reason);
});

const SIDE = { ...OUTPUT, name: 'side shop' };

// biome-ignore format: one case a line
it.each<[string, Writer, Partial<Scene>, string]>([
  ['it ends the only flow', OUTPUT, { writers: [FEEDER, SIDE] }, 'handler certain'],
  ['there are more writers', OUTPUT, { writers: [FEEDER, SIDE, SIDE] }, 'handler likely'],
  ['there are two inputs', OUTPUT, { writers: [FEEDER, MAIL] }, 'handler likely'],
  ['its own group reads it', OUTPUT, { readers: [BILLING, readerOf('bills billing')] }, 'handler likely'],
  ['another group reads it', OUTPUT, { readers: [BILLING, MAILER] }, 'handler certain'],
  ['it follows a finished read', LATE_OUTPUT, {}, 'handler possible'],
  ['it follows one with its key', { ...LATE_OUTPUT, echoesInput: true }, {}, 'handler certain'],
  ['it follows one, and no test writes', LATE_OUTPUT, { writers: [] }, 'handler certain'],
  ['its topic is a declared output', MAIL, { outputs: ['mails'] }, 'handler certain'],
  ['it feeds a group', FEEDER, { writers: [OUTPUT] }, 'feeder likely'],
  ["it feeds only a test's consumer", FEEDER, { writers: [], readers: [OBSERVER] }, 'unknown possible'],
  ['no group reads it', MAIL, {}, 'unknown possible'],
])('the role of a writer if %s', (_, writer, { writers = [FEEDER], ...fields }, expected) => {
  const { name, certainty } = roleOfWriter(sceneOf({ ...fields, writers: [...writers, writer] }), writer, undefined);
  expect(`${name} ${certainty}`).toBe(expected);
});

it("only a handler's input is no source, and only with acks=0 is it careless", () => {
  const scene = sceneOf({ readers: [BILLING, MAILER, readerOf('mails other')] });
  const writers = [FEEDER, OUTPUT, MAIL];
  expect(writers.map((it) => isSource(scene, it))).toEqual([false, false, true]);
  expect(writers.map((it) => isCarelessFeeder(scene, it))).toEqual([false, false, false]);
  const careless = [FEEDER, { ...MAIL, inputs: [BILLING.name] }, { ...FEEDER, name: 'unread a' }];
  expect(careless.map((it) => isCarelessFeeder(scene, { ...it, hasAcks: false }))).toEqual([
    true,
    false,
    false,
  ]);
});

// biome-ignore format: one case a line
it.each<[string, Partial<Writer>, Partial<Scene>, boolean]>([
  ['a write during a read', {}, {}, true],
  ['a declared output', {}, { outputs: ['bills'] }, false],
  ['a write that no group commits', {}, { readers: [{ ...OBSERVER, topic: 'bills' }] }, false],
  ['a write after a read', { hasBusyInput: false }, {}, false],
  ['such a write with acks=0', { hasBusyInput: false, hasAcks: false }, {}, true],
  ['a write with acks=0 that follows no read', { inputs: [], hasAcks: false }, {}, false],
  ['a relay', { echoesInput: true }, {}, false],
  ['a relay in a suite', { echoesInput: true }, { writers: [FEEDER, MAIL] }, true],
])("whether %s may be a test's input", (_, fields, { writers = [FEEDER], ...others }, expected) => {
  const scene = sceneOf({ readers: [BILLING, MAILER], ...others, writers: [...writers, { ...OUTPUT, ...fields }] });
  expect(mayMistakeInput(scene, scene.outputs)).toBe(expected);
});

// biome-ignore format: one case a line
it.each<[string, Writer, Writer[], boolean]>([
  ['all records', OUTPUT, [OUTPUT], true],
  ['one record too few', OUTPUT, [{ ...OUTPUT, recordCount: 9 }, FEEDER], false],
  ["only another writer's records", OUTPUT, [FEEDER], false],
  ['one record with acks=0', { ...OUTPUT, hasAcks: false }, [{ ...OUTPUT, recordCount: 1 }], true],
  ['no record, as usual', { ...OUTPUT, recordCount: 0 }, [], false],
  ['all records under another random name', { ...OUTPUT, name: 't1 shop' }, [{ ...OUTPUT, name: 't2 shop' }], true],
  ['the rest under another name', { ...OUTPUT, name: 't1 shop' }, [{ ...OUTPUT, name: 't1 shop', recordCount: 1 }, { ...OUTPUT, name: 't2 shop' }], false],
])('whether a run with %s is complete for a writer', (_, writer, others, expected) => {
  expect(isAmong(others, writer, sceneOf({ writers: [FEEDER, writer] }))).toBe(expected);
});

it('--accept excuses only its own kind and topics', () => {
  const finding = { kind: 'storedTwice', topic: 'bills' } as AuditFinding;
  const matching = ['storedTwice', 'storedTwice:bills', 'storedTwice:bi*', 'storedTwice:*'];
  const others = ['notResent', 'notResent:bills', 'storedTwice:bi', 'storedTwice:ills*'];
  expect([...matching, ...others].filter((it) => isAccepted(finding, [it]))).toEqual(matching);
  expect(isAccepted(finding, [...others, ...matching])).toBe(true);
  expect(isAccepted(finding, [])).toBe(false);
});
