import { expect, it } from 'vitest';
import { startupError } from '../../../src/cli/start/startup-error.ts';

it("shows the log's records as text, and its other lines as they are", () => {
  const record = { level: 'warn', time: '12:00', msg: 'unknown config', key: 'num.partition' };
  const log = `${JSON.stringify(record)}\nodradek: the port is in use\n`;
  expect(startupError({}, 'exit code 1', log).message.split('\n')).toEqual([
    'the broker did not start (exit code 1)',
    '12:00 WARN unknown config key="num.partition"',
    'odradek: the port is in use',
  ]);
});
