import { expect, it } from 'vitest';
import { UserError } from '../../../src/base/user-error.ts';
import { listUserDirectory } from '../../../src/platform/files/user-file.ts';

it('listUserDirectory lists a directory, and returns nothing for a missing one', () => {
  expect(listUserDirectory(import.meta.dirname)).toContain('user-directory.test.ts');
  expect(listUserDirectory(`${import.meta.dirname}/missing`)).toEqual([]);
});

it('tells the user which directory cannot be read', () => {
  const list = (): unknown => listUserDirectory(import.meta.filename);
  expect(list).toThrow(UserError);
  expect(list).toThrow(`cannot read ${import.meta.filename}`);
});

it("listUserDirectory keeps the system's error, which tells a regular file from an unreadable directory", () => {
  const cause = expect.objectContaining({ code: 'ENOTDIR' });
  expect(() => listUserDirectory(import.meta.filename)).toThrow(expect.objectContaining({ cause }));
});
