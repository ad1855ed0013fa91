/** The names and contents by which a broker tells its own files from a user's. */
import { expect, it } from 'vitest';
import { isPartitionFile } from '../../../src/broker/log/file-names.ts';
import { isForeignFolder } from '../../../src/broker/log/foreign-entries.ts';

const BASE = '00000000000000000007';

it('the files of a log count as a broker’s, also while they are written or removed', () => {
  const suffixes = [
    ...['.log', '.index', '.timeindex', '.txnindex', '.snapshot', '.snapshot.tmp', '.log.deleted'],
    ...['.index.cleaned', '.log.swap', '.log.swap.deleted', '.log.damaged', '.log.12.damaged'],
    ...['-0000000001.checkpoint', '-0000000001.checkpoint.part'],
  ];
  const names = [
    ...suffixes.map((it) => BASE + it),
    ...['partition.metadata', 'partition.metadata.tmp', 'leader-epoch-checkpoint.tmp'],
    ...['tombstones.deleted', 'tombstones.deleted.tmp', '3.pending'],
  ];
  expect(names.filter((it) => !isPartitionFile(it))).toEqual([]);
});

it('a user’s files and copies of segments do not count as a broker’s', () => {
  const names = [
    ...['notes.log', '2024.log', 'mail.deleted', 'draft.tmp', 'partition.metadata.bak'],
    ...[`${BASE}.log.bak`, `${BASE}.old.log`, `${BASE}.old.index`, `${BASE}.jpg`, BASE],
  ];
  expect(names.filter(isPartitionFile)).toEqual([]);
});

it.each([
  ['release-0', ['notes.log'], true],
  ['release-0', ['drafts/'], true],
  ['release-0', ['partition.metadata/'], true],
  ['backup-1', ['meta.properties', 'orders-0/'], true],
  ['release-0', [], false],
  ['release-0', ['lost+found/'], false],
  ['release-0', ['notes.log', 'partition.metadata'], false],
  ['__cluster_metadata-0', ['quorum-state'], false],
])('the folder %s with %j is foreign: %s', (name, names, expected) => {
  const entries = names.map((it) => ({ name: it.replace('/', ''), isDirectory: it.endsWith('/') }));
  expect(isForeignFolder(name, entries)).toBe(expected);
});
