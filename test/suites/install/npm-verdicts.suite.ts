/** Compares the verdict that each set-up of a private registry records with that of the npm on the PATH. */
import { expect, it } from 'vitest';
import {
  failureOf,
  isNpmRecent,
  npmInstall,
  prepare,
  SETUPS,
} from '../../cli/install/npm-setups.ts';

const cases = Object.entries(SETUPS).filter(([, it]) => !it.needsRecentNpm || isNpmRecent());

it.each(cases)('npm install has the recorded verdict: %s', async (_, setup) => {
  const failure = await failureOf(npmInstall(await prepare(setup)));
  expect(failure).toEqual(setup.fails ? expect.stringContaining('npm error') : null);
});
