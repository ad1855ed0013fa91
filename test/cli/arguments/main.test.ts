import { beforeAll, expect, it } from 'vitest';
import { buildProgram, Odradek } from '../program-process.ts';

beforeAll(buildProgram);

it('exits with code 13 if the event loop empties before the command completes', async () => {
  const noAnswer = 'data:text/javascript,globalThis.fetch=()=>new(Promise)(()=>{})';
  const env = { ...process.env, NODE_OPTIONS: `--import=${noAnswer}` };
  expect(await new Odradek(['why'], { env }).ended).toBe(13);
});
