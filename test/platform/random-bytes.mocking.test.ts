import { openSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { randomBytes } from '../../src/platform/random-bytes.ts';

vi.mock('node:fs', { spy: true });

const draw = () => new Set([0, 1, 2].map(() => randomBytes(16).toString('hex')));

it('randomBytes returns different bytes of the requested size', () => {
  expect([...draw()].map((hex) => hex.length)).toEqual([32, 32, 32]);
});

it('randomBytes works in a process that cannot open a file', () => {
  vi.mocked(openSync).mockImplementation(() => {
    throw new Error('EMFILE');
  });
  expect(draw().size).toBe(3);
});
