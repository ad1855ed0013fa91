import { expect, it, onTestFinished } from 'vitest';
import { localWord, pathWord } from '../../../src/platform/process/shell-word.ts';

it.each([
  ['C:\\my data\\', '"C:\\my data\\\\"'],
  ['say "hi"', '"say \\"hi\\""'],
])('on Windows, %s stays one word', (word, quoted) => {
  const { platform } = process;
  Object.defineProperty(process, 'platform', { value: 'win32' });
  onTestFinished(() => void Object.defineProperty(process, 'platform', { value: platform }));
  expect([localWord(word), pathWord(word)]).toEqual([quoted, quoted]);
});
