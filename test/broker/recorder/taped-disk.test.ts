/** Tests that TapedDisk replays every read, although the replay has none of the files. */
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import type { Disk } from '../../../src/broker/log/disk.ts';
import { EventReader } from '../../../src/broker/recorder/event-reader.ts';
import { EventWriter } from '../../../src/broker/recorder/event-writer.ts';
import { RecordingFile } from '../../../src/broker/recorder/recording-file.ts';
import { RecordingTape } from '../../../src/broker/recorder/recording-tape.ts';
import { ReplayTape } from '../../../src/broker/recorder/replay-tape.ts';
import { TapedDisk } from '../../../src/broker/recorder/taped-disk.ts';
import { TempFileStore } from '../../../src/broker/recorder/temp-file-store.ts';
import { WrittenFiles } from '../../../src/broker/recorder/written-files.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { PasswordRedactor } from '../../../src/broker/security/authentication/password-redactor.ts';

const STEPS = 300;
const PATHS = ['/data/a/0.log', '/data/a/1.log', '/data/b/0.log'];

let directory: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'odradek-taped-'));
});

afterAll(() => {
  rmSync(directory, { recursive: true });
});

/** Runs the disk operations of a broker in random order. Returns all results and errors. */
function work(disk: Disk, prng: Prng): string[] {
  const told: string[] = [];
  const pick = (): string => PATHS[prng.below(PATHS.length)]!;
  const attempt = (step: () => unknown): void => {
    try {
      const answer = step();
      told.push(Buffer.isBuffer(answer) ? answer.toString('hex') : (JSON.stringify(answer) ?? ''));
    } catch (error) {
      told.push((error as Error).message);
    }
  };
  const withFile = (create: boolean, use: (file: number, sizeBytes: number) => unknown): void => {
    const path = pick();
    attempt(() => {
      const file = disk.open(path, create);
      const answer = use(file, disk.sizeBytes(file));
      disk.close(file);
      return answer;
    });
  };
  for (let step = 0; step < STEPS; step++) {
    const kind = prng.below(12);
    const bytes = prng.bytes(1 + prng.below(50));
    const at = prng.below(200);
    const target = Buffer.alloc(1 + prng.below(100));
    if (kind < 4) withFile(true, (file, end) => disk.write(file, end, [bytes, bytes], step));
    else if (kind === 4) withFile(true, (file) => disk.writeSync(file, at, bytes));
    else if (kind === 5) withFile(false, (file, end) => disk.truncate(file, Math.min(at, end)));
    else if (kind === 6) attempt(() => disk.rename('/data/a', '/data/c'));
    else if (kind === 7) attempt(() => disk.rename('/data/c', '/data/a'));
    else if (kind === 8) attempt(() => disk.remove(pick()));
    else if (kind === 9) attempt(() => disk.writeFileAtomic(pick(), bytes, false));
    else if (kind === 10) {
      withFile(false, (file) => {
        disk.requestRead(file, at, target, step);
        return [disk.takeCompletions(), target];
      });
    } else withFile(false, (file) => [disk.readSync(file, at, target), target]);
  }
  return told;
}

it.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'TapedDisk returns the recorded results on replay (seed %i)',
  async (seed) => {
    const path = join(directory, `disk-${seed}`);
    const real = new MemoryDisk();
    real.makeDirectory('/data/a');
    real.makeDirectory('/data/b');
    real.writeFileAtomic(PATHS[0]!, Buffer.from('it was there before'), false);
    const file = new RecordingFile(path, (error) => expect(error).toBeNull());
    const tape = new RecordingTape(new EventWriter(file));
    const passwords = new PasswordRedactor(Buffer.alloc(32));
    const taped = new TapedDisk(tape, real, new WrittenFiles(), { openFilesMax: 10 }, passwords);
    const told = tape.enter(() => work(taped, new Prng(seed)));
    tape.writer.flush();
    await file.close();
    expect(told.length).toBe(STEPS);
    expect(statSync(path).size).toBeGreaterThan(1000);

    const reader = new EventReader(path);
    const replay = new ReplayTape(reader);
    replay.isInside = true;
    const written = new TempFileStore();
    const again = new TapedDisk(
      replay,
      new MemoryDisk(),
      new WrittenFiles(written),
      { openFilesMax: 10 },
      passwords,
    );
    expect(work(again, new Prng(seed))).toEqual(told);
    written.close();
    reader.close();
  },
);

it('TapedDisk does not record a partial read or write of a metadata snapshot, which can start inside a password', async () => {
  const path = join(directory, 'pieces');
  const snapshot = '/data/__cluster_metadata-0/00000000000000000005-0000000001.checkpoint';
  const real = new MemoryDisk();
  real.makeDirectory('/data/__cluster_metadata-0');
  real.writeFileAtomic(snapshot, Buffer.from('secret'.repeat(50)), false);
  const file = new RecordingFile(path, (error) => expect(error).toBeNull());
  const tape = new RecordingTape(new EventWriter(file));
  const passwords = new PasswordRedactor(Buffer.alloc(32));
  const taped = new TapedDisk(tape, real, new WrittenFiles(), { openFilesMax: 10 }, passwords);
  const read = Buffer.alloc(100);
  tape.enter(() => {
    const handle = taped.open(snapshot, false);
    taped.readSync(handle, 102, read);
    taped.writeSync(handle, 300, Buffer.from('secret'));
    taped.close(handle);
  });
  tape.writer.flush();
  await file.close();
  expect(read.toString()).toMatch(/^secretsecret/);
  const recorded = readFileSync(path);
  expect(recorded.includes('checkpoint at 300')).toBe(true);
  expect(recorded.includes('secret')).toBe(false);
});
