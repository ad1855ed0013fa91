import { expect, it } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import { SimDisk } from './sim-disk.ts';

it('a power loss undoes a removal in the directory that had the file, whatever its name is now', () => {
  const outcomes = new Set<string>();
  for (let seed = 0; seed < 50; seed++) {
    const options = { writeLaterProbability: 0, delayMax: 0, losesDirectoryChanges: true };
    const disk = new SimDisk(new Prng(seed), options);
    disk.makeDirectory('/d/t-0');
    disk.writeFileAtomic('/d/t-0/log', Buffer.from('old'), true);
    disk.remove('/d/t-0/log');
    disk.rename('/d/t-0', '/d/t-0-delete');
    disk.flushDirectorySync('/d');
    disk.makeDirectory('/d/t-0');
    disk.crash('power');
    outcomes.add(['/d/t-0/log', '/d/t-0-delete/log'].filter((path) => disk.exists(path)).join());
  }
  expect([...outcomes].sort()).toEqual(['', '/d/t-0-delete/log']);
});
