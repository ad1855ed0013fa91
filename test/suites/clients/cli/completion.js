// Presses Tab in real shells with the scripts of `odradek completion`, and checks the words that the shell then parses.
import { execFile, spawn } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { launcher } from '../../../support/process/odradek.js';
import { startTarget } from '../../../support/process/target.js';
import { until } from '../../../support/until.js';
import { expectEqual } from '../cluster/quorum.js';
import { runCase } from '../run-case.js';

const run = promisify(execFile);
const GROUP = `my $(touch evaluated) "group's`;

/** Each entry is the end of a command line, and the last word after its completion. */
const CASES = [
  ['partitions bal', 'balance'],
  ['consume --from-b', '--from-beginning'],
  ['consume -b BROKER ord', 'orders'],
  ['kafka-topics --bootstrap-server BROKER --topic=ord', '--topic=orders'],
  ['groups describe -b BROKER my', GROUP],
  ['topics create a --config retention.m', 'retention.ms='],
  ['start --config serv', 'server.properties'],
];

/** Types into an interactive shell on a pseudo-terminal. Ctrl-A then turns the line into a call of `last`. */
async function typeInto(shell, setUp, lines, options) {
  const child = spawn('script', ['-qfc', shell, '/dev/null'], options);
  let screen = '';
  child.stdout.on('data', (chunk) => {
    screen += chunk;
  });
  const enter = async (keys) => {
    screen = '';
    child.stdin.write(`${keys}\r`);
    // Keys that arrive before the line editor has the terminal would be edited by the terminal's driver.
    const answer = () => /<<(.*)>>\r\n[\s\S]*ready%/.exec(screen);
    await until(
      () => `an answer to ${JSON.stringify(keys)}: ${JSON.stringify(screen)}`,
      60_000,
      answer,
    );
    return answer()[1];
  };
  try {
    await enter(`${setUp}; last() { printf '<''<%s>''>\\n' "\${@: -1}"; }; last x`);
    const words = [];
    for (const line of lines) words.push(await enter(`odradek ${line}\t\x01last `));
    return words;
  } finally {
    child.kill('SIGKILL');
  }
}

async function eachLine(lines, complete) {
  const words = [];
  for (const line of lines) words.push((await complete(line)).stdout.split(/[\t\n]/)[0]);
  return words;
}

const SHELLS = {
  bash: (lines, options) =>
    typeInto('bash --norc', `PS1=ready%; eval "$(odradek completion bash)"`, lines, options),
  zsh: (lines, options) =>
    typeInto('zsh -f', `PS1=ready%%; bindkey -e; eval "$(odradek completion zsh)"`, lines, options),
  fish: (lines, options) =>
    eachLine(lines, (line) =>
      run(
        'fish',
        ['-N', '-c', 'odradek completion fish | source; complete -C $argv[1]', `odradek ${line}`],
        options,
      ),
    ),
  async powershell(lines, options) {
    const script = `odradek completion powershell | Out-String | Invoke-Expression
      foreach ($line in $env:LINES_TO_COMPLETE -split "\`n") {
        $text = (TabExpansion2 "odradek $line" "odradek $line".Length).CompletionMatches[0].CompletionText
        (Invoke-Expression "Write-Output -- $text") -replace '^\\./'
      }`;
    const pwsh = join(process.env['CLIENTS_CACHE'], 'powershell', 'bin', 'pwsh');
    const env = {
      ...options.env,
      LINES_TO_COMPLETE: lines.join('\n'),
      POWERSHELL_TELEMETRY_OPTOUT: '1',
      POWERSHELL_UPDATECHECK: 'Off',
    };
    const { stdout } = await run(pwsh, ['-NoProfile', '-Command', script], { ...options, env });
    return stdout.trimEnd().split('\n');
  },
};

export async function runCompletionSuite(context) {
  context.server = await startTarget('odradek', join(context.directory, 'data'));
  const { bootstrap } = context.server;
  const cwd = join(context.directory, 'home');
  mkdirSync(join(cwd, 'bin'), { recursive: true });
  writeFileSync(join(cwd, 'server.properties'), '');
  writeFileSync(
    join(cwd, 'bin', 'odradek'),
    `#!/bin/sh\nexec "${process.execPath}" "${launcher}" "$@"\n`,
    { mode: 0o755 },
  );
  const env = {
    ...process.env,
    HOME: cwd,
    PATH: `${join(cwd, 'bin')}:${process.env['PATH']}`,
    TERM: 'xterm',
    COLUMNS: '500',
  };
  const odradek = (...args) => run(process.execPath, [launcher, ...args, '-b', bootstrap]);
  await odradek('topics', 'create', 'orders');
  await odradek(
    'groups',
    'reset-offsets',
    GROUP,
    '--topic',
    'orders',
    '--to-earliest',
    '--execute',
  );
  const lines = CASES.map(([line]) => line.replace('BROKER', bootstrap));
  for (const [shell, complete] of Object.entries(SHELLS)) {
    await runCase(context, shell, async () => {
      const words = await complete(lines, { cwd, env });
      expectEqual('completions', words.join('\n'), CASES.map(([, word]) => word).join('\n'));
      expectEqual('a group id was evaluated', existsSync(join(cwd, 'evaluated')), false);
    });
  }
}
