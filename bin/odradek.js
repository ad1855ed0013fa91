#!/usr/bin/env node
// The CLI launcher. It is CommonJS (see bin/package.json), because Node starts an ES module more slowly.
if (process.getBuiltinModule === undefined) {
  console.error(`odradek: requires Node 20.19 or newer, but this is ${process.version}`);
  process.exit(1);
}
const { existsSync } = require('node:fs');
const { join } = require('node:path');

const dist = join(__dirname, '..', 'dist');
if (existsSync(join(dist, 'bundle', 'main.cjs'))) {
  require('./compiled.cjs').runCommand(dist, ['start', 'host'].includes(process.argv[2]));
} else {
  console.error('odradek: this clone is not built yet: run npm run build or npm start');
  process.exitCode = 1;
}
