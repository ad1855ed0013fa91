/** The manual's commands produce the records of a truncation again. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { buildEndTxnMarkerBatch } from '../../../src/protocol/records/control-record.ts';
import { setBaseOffset } from '../../../src/protocol/records/record-batch.ts';
import { RecordBatchBuilder } from '../../../src/protocol/records/record-batch-builder.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { codeBlocksOf, wordsOf } from '../../manual/pages.ts';
import { batchOf } from '../../simulator/topics.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

const directory = temporaryDirectory();

/** Writes each batch, which has one record, to a file of its own. */
function filesOf(batches: readonly Buffer[]): string[] {
  return batches.map((batch, offset) => {
    const path = join(directory, `${offset}.log`);
    setBaseOffset(batch, 0, offset);
    writeFileSync(path, batch);
    return path;
  });
}

it('the steps of the manual restore binary records and committed transactions, and count the others', async () => {
  const timestamp = Date.now() - 1000;
  const binary = new RecordBatchBuilder({});
  binary.append(timestamp, Buffer.of(0xff), null, [{ key: 'h', value: Buffer.of(0xfe) }]);
  const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true };
  const files = filesOf([
    binary.build(),
    batchOf(['a'], producer),
    buildEndTxnMarkerBatch(false, 0, 7, 0, timestamp),
    batchOf(['b'], producer),
    buildEndTxnMarkerBatch(true, 0, 7, 0, timestamp),
    batchOf(['c'], producer),
  ]);
  const { code } = codeBlocksOf('docs/operating/backup.md').find((it) =>
    it.code.includes('--export $FILES'),
  )!;
  const [print, dump, produce] = code.split(/[\n|]/).map((command) =>
    wordsOf(command)
      .slice(1)
      .flatMap((word) => (word === '$FILES' ? files : [word])),
  );
  expect(String((await runCommand(print!)).stdout)).toMatch(/offset=5 .*value=c/);
  const { stdout, stderr } = await runCommand(dump!);
  expect(stderr).toMatch(/1 record\(s\) of aborted.*\n.*1 record\(s\) of open/);
  const kafka = await startTestBroker({ topics: { orders: { config: { 'retention.ms': -1 } } } });
  try {
    const address = ['-b', kafka.bootstrapServers];
    await runCommand([...produce!, ...address], [stdout]);
    const read = await runCommand([
      ...wordsOf('consume orders --from-beginning --exit --json -e hex'),
      ...address,
    ]);
    expect(
      String(read.stdout)
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ).toMatchObject([
      { timestamp, key: 'ff', value: null, headers: [{ key: 'h', value: 'fe' }] },
      { key: null, value: '62' },
    ]);
  } finally {
    await kafka.stop();
  }
});

it.each([
  ['a wrong checksum', () => filesOf([batchOf(['abc']).fill(1, 68)])],
  ['do not form a complete batch', () => filesOf([batchOf(['a']).subarray(0, 65)])],
  ['offsets go backwards', () => filesOf([batchOf(['a']), batchOf(['b'])]).reverse()],
  ['ENOENT', () => [join(directory, 'missing.log')]],
])('dump-log --export fails with "%s"', async (message, files) => {
  await expect(runCommand(['dump-log', '--export', ...files()])).rejects.toThrow(message);
});
