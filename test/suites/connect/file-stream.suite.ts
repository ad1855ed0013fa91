/** Kills workers with SIGKILL while they copy a file through Kafka, and checks what arrives. */
import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { startTestBroker } from '../../../src/testing/index.ts';
import { killAll, Odradek } from '../../cli/program-process.ts';
import { freePort } from '../../support/free-port.js';

const POLL = { timeout: 180_000, interval: 20 };
const KILLS = 3;
const LINES_PER_ROUND = 5000;

afterEach(killAll);

it.each(['enabled', 'disabled'])(
  'loses no line, with exactly.once.source.support=%s',
  async (support) => {
    await using kafka = await startTestBroker({ timeoutMs: POLL.timeout });
    const cwd = mkdtempSync(join(tmpdir(), 'odradek-file-stream-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const worker = [
      `bootstrap.servers=${kafka.bootstrapServers}`,
      `listeners=http://127.0.0.1:${await freePort()}`,
      `exactly.once.source.support=${support}`,
      'group.id=connect-cluster',
      'offset.flush.interval.ms=100',
      'value.converter=StringConverter',
      'consumer.isolation.level=read_committed',
    ];
    const connectors = [
      {
        name: 'source',
        'connector.class': 'FileStreamSource',
        file: 'in',
        topic: 'lines',
        'batch.size': 100,
      },
      { name: 'sink', 'connector.class': 'FileStreamSink', file: 'out', topics: 'lines' },
    ];
    writeFileSync(join(cwd, 'worker.properties'), worker.join('\n'));
    writeFileSync(join(cwd, 'connectors.json'), JSON.stringify(connectors));
    const output = (): string =>
      existsSync(join(cwd, 'out')) ? readFileSync(join(cwd, 'out'), 'utf8') : '';
    const lines: string[] = [];
    for (let round = 0; round <= KILLS; round++) {
      const added = Array.from({ length: LINES_PER_ROUND }, (_, at) => `line ${round}-${at} ü`);
      lines.push(...added);
      appendFileSync(join(cwd, 'in'), `${added.join('\n')}\n`);
      const program = new Odradek(['connect-distributed', 'worker.properties', 'connectors.json'], {
        cwd,
      });
      // The worker is killed when the first of the new lines has arrived, and the others are on their way.
      const awaited = round < KILLS ? added[0]! : added.at(-1)!;
      await expect.poll(() => output().includes(`${awaited}\n`), POLL).toBe(true);
      await program.stop(round < KILLS ? 'SIGKILL' : 'SIGTERM');
    }
    const written = new Set(output().split('\n'));
    // A kill can cut a write short, which joins the start of a line to the next one. Both are then written again.
    expect(lines.filter((line) => !written.has(line) && !output().includes(`${line}\n`))).toEqual(
      [],
    );
    const values = (await kafka.records('lines')).map(({ value }) => value);
    expect(support === 'enabled' ? values : [...new Set(values)]).toEqual(lines);
  },
);
