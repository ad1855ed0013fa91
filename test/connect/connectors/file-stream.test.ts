import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  closeSync,
  constants,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { markedCharset } from '../../../src/base/text/decode-text.ts';
import { fileSource } from '../../../src/connect/connectors/file/file-source.ts';
import { type Line, LineSplitter } from '../../../src/connect/connectors/file/line-splitter.ts';
import { expectToReach, unlessFailed } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import {
  broker,
  connectorOf,
  POLL_OPTIONS,
  valuesIn,
  worker,
} from '../worker/tasks/task-fixture.ts';

const ENCODERS: Record<string, (text: string) => Buffer> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-8 with a BOM': (text) => Buffer.from(`\ufeff${text}`),
  'UTF-16LE': (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'UTF-16BE': (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
};

function split(bytes: Buffer, position: number, chunkSize: () => number): Line[] {
  const splitter = new LineSplitter(markedCharset(bytes) ?? 'utf-8', position, false);
  const lines: Line[] = [];
  for (let at = position; at < bytes.length; ) {
    const end = at + chunkSize();
    splitter.push(bytes.subarray(at, end));
    at = end;
    for (let line = splitter.next(); line !== null; line = splitter.next()) lines.push(line);
  }
  return lines;
}

describe('the line splitter', () => {
  it.each(Object.keys(ENCODERS))(
    'finds the same lines in %s, in any chunks and from any stored position',
    (name) => {
      const random = new Prng(1);
      // U+010A and U+0D00 contain the bytes of LF and CR in UTF-16.
      const alphabet = ['a', 'ü', '😀', '\u010a', '\u0d00', '\ufffd', '\n', '\r', '\r\n'];
      for (let round = 0; round < 200; round++) {
        const text = `${Array.from({ length: 30 }, () => alphabet[random.below(alphabet.length)]).join('')}\nunfinished`;
        const bytes = ENCODERS[name]!(text);
        const lines = split(bytes, 0, () => 1 + random.below(7));
        expect(lines.map((line) => line.text)).toEqual(text.split(/\r\n|\r|\n/).slice(0, -1));
        const at = random.below(lines.length);
        expect(split(bytes, lines[at]!.endPosition, () => 1000)).toEqual(lines.slice(at + 1));
      }
    },
  );

  it('rejects a line that exceeds the length limit', () => {
    const splitter = new LineSplitter('utf-8', 0, false);
    const chunk = Buffer.alloc(2 ** 20, 'a');
    expect(() => Array.from({ length: 70 }, () => splitter.push(chunk))).toThrow(
      'longer than 64 MiB',
    );
  });
});

describe('the FileStream connectors', () => {
  it('the FileStream source waits for its file, tails it, and resumes at a byte offset', async () => {
    const kafka = await broker();
    const directory = temporaryDirectory();
    const [input, output] = [join(directory, 'in'), join(directory, 'out')];
    const { start, log, runtime } = await worker(kafka);
    const source = {
      name: 'source',
      'connector.class': 'FileStreamSource',
      file: input,
      topic: 'lines',
    };
    const first = start(source);
    await expectToReach(() => log, [expect.stringContaining('waiting for it to be created')]);
    writeFileSync(input, 'grün\r\nunfini');
    await unlessFailed(kafka.records('lines', { count: 1 }));
    await first.stop();
    expect(await runtime.readOffsets(connectorOf(source))).toEqual([
      {
        partition: { filename: input },
        offset: { position: 7, checksum: expect.stringMatching(/^7:\d+$/) },
      },
    ]);
    appendFileSync(input, 'shed\n');
    start(source);
    expect(await valuesIn(kafka, 'lines', 2)).toEqual(['grün', 'unfinished']);
    await kafka.produce('lines', { value: null });
    writeFileSync(output, 'before');
    start({ 'connector.class': 'FileStreamSinkConnector', file: output, topics: 'lines' });
    await expectToReach(() => readFileSync(output, 'utf8'), 'before\ngrün\nunfinished\nnull\n');
  });

  it.each<[Record<string, string>, string]>([
    [{ charset: 'windows-1250' }, 'Łódź €'],
    [{ charset: 'windows-1252' }, '£ódŸ €'],
    [{ 'behavior.on.invalid.bytes': 'replace' }, '\ufffd\ufffdd\ufffd \ufffd'],
  ])('the FileStream source stops at invalid bytes, and resumes with %j', async (remedy, text) => {
    const kafka = await broker();
    const file = join(temporaryDirectory(), 'in');
    const { start } = await worker(kafka);
    const source = { 'connector.class': 'FileStreamSource', file, topic: 'lines' };
    writeFileSync(file, 'one\n\xa3\xf3d\x9f \x80\nthree\n', 'latin1');
    const first = start(source);
    expect(await first.trace()).toMatch(
      /the line at byte 4 is not valid UTF-8: set charset .* behavior.on.invalid.bytes=replace/,
    );
    await first.stop();
    expect(await valuesIn(kafka, 'lines', 1)).toEqual(['one']);
    start({ ...source, ...remedy });
    expect(await valuesIn(kafka, 'lines', 3)).toEqual(['one', text, 'three']);
  });

  it.each<[string, Buffer]>([
    ['windows-1250', Buffer.from('\ufeff表\n')],
    ['UTF-16LE', Buffer.from('表\n', 'utf16le')],
    ['Shift_JIS', Buffer.from('955c0a', 'hex')],
  ])(
    'the FileStream source reads charset=%s, unless the file has a mark',
    async (charset, bytes) => {
      const kafka = await broker();
      const file = join(temporaryDirectory(), 'in');
      writeFileSync(file, bytes);
      const { start } = await worker(kafka);
      start({ 'connector.class': 'FileStreamSource', file, topic: 'lines', charset });
      expect(await valuesIn(kafka, 'lines', 1)).toEqual(['表']);
    },
  );

  it('the FileStream source refuses an unknown charset', () => {
    expect(() => fileSource.config.parse({ topic: 't', charset: 'ansi' })).toThrow(
      'Expected a charset',
    );
  });

  it('the FileStream source reads a file from the start after it was truncated or replaced', async () => {
    const kafka = await broker();
    const file = join(temporaryDirectory(), 'in');
    const { start, log } = await worker(kafka);
    const source = { 'connector.class': 'FileStreamSource', file, topic: 'lines' };
    writeFileSync(file, 'a long line\n');
    const first = start(source);
    await unlessFailed(kafka.records('lines', { count: 1 }));
    await first.stop();
    writeFileSync(file, 'b\nunended');
    start(source);
    await unlessFailed(kafka.records('lines', { count: 2 }));
    renameSync(file, `${file}.1`);
    writeFileSync(file, 'another long line\n');
    expect(await valuesIn(kafka, 'lines', 4)).toEqual([
      'a long line',
      'b',
      'unended',
      'another long line',
    ]);
    expect(log).toEqual([
      expect.stringContaining('shorter than the offset 12'),
      expect.stringContaining('was replaced'),
    ]);
  });

  it('tasks on named pipes without a peer block no thread, and continue when one appears', async () => {
    const kafka = await broker({ topics: { out: { partitions: 1 } } });
    const [input, output] = ['in', 'out'].map((name) => join(temporaryDirectory(), name)) as [
      string,
      string,
    ];
    execFileSync('mkfifo', [input, output]);
    const { start, log } = await worker(kafka);
    // A line is larger than the pipe's buffer, so it is written in pieces.
    const line = 'abcdefg'.repeat(20_000);
    await kafka.produce('out', { value: line });
    for (let n = 0; n < 5; n++)
      start({ name: `sink${n}`, 'connector.class': 'FileStreamSink', file: output, topics: 'out' });
    const source = start({ 'connector.class': 'FileStreamSource', file: input, topic: 'in' });
    await expect
      .poll(() => log.filter((it) => it.includes('has no reader')), POLL_OPTIONS)
      .toHaveLength(5);
    await expectToReach(() => source.states, ['RUNNING']);
    expect((await stat(output)).isFIFO()).toBe(true);

    const reader = openSync(output, constants.O_RDWR | constants.O_NONBLOCK);
    const writer = openSync(input, constants.O_RDWR);
    for (const fd of [reader, writer]) onTestFinished(() => closeSync(fd));
    writeFileSync(writer, 'one\ntwo\n');
    expect(await valuesIn(kafka, 'in', 2)).toEqual(['one', 'two']);
    const received = Buffer.alloc(5 * (line.length + 1));
    let size = 0;
    await expect
      .poll(
        () => (size += readSync(reader, received, size, received.length - size, null)),
        POLL_OPTIONS,
      )
      .toBe(received.length);
    expect(String(received) === `${line}\n`.repeat(5)).toBe(true);
  });

  it('FileStream tasks fail if their file cannot be opened', async () => {
    const kafka = await broker();
    const directory = temporaryDirectory();
    const { start } = await worker(kafka);
    const source = start({ 'connector.class': 'FileStreamSource', file: directory, topic: 't' });
    const sink = start({
      'connector.class': 'FileStreamSink',
      file: join(directory, 'no', 'out'),
      topics: 't',
    });
    expect(await source.trace()).toContain(`cannot read ${directory}`);
    expect(await sink.trace()).toContain("Couldn't find or create file");
  });
});
