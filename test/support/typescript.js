// Lets Node 20 run the TypeScript files of the tests: `node --import ./test/support/typescript.js FILE.ts`.
import { register } from 'node:module';

register('./typescript-hooks.js', import.meta.url);
