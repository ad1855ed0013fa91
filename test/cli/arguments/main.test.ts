import { beforeAll, expect, it } from 'vitest';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, Odradek } from '../program-process.ts';

beforeAll(buildProgram);

it('exits with code 13 if the event loop empties before the command completes', async () => {
  const noAnswer = 'data:text/javascript,globalThis.fetch=()=>new(Promise)(()=>{})';
  const env = { ...process.env, NODE_OPTIONS: `--import=${noAnswer}` };
  expect(await new Odradek(['why'], { env, cwd: temporaryDirectory() }).ended).toBe(13);
});
