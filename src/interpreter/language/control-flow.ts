/** Runs the nodes of a script: lists, conditions, loops, pipelines and subshells, with `set -e` and the traps. */
import type * as Bash from 'unbash';
import { parse } from 'unbash';
import { RefusalError } from '../errors.ts';
import { FILES_BYTES_MAX, pace } from '../limits.ts';
import { inputOf, readFile, reportingErrors, unsupported } from '../process.ts';
import { evaluate, InvalidExpressionError } from './arithmetic.ts';
import { markError } from './case-words.ts';
import { isEndless } from './endless-loops.ts';
import { Glob } from './glob.ts';
import { redirect } from './redirects.ts';
import {
  type Context,
  isExiting,
  land,
  refreshed,
  restore,
  type Stream,
  subshell,
} from './shell-state.ts';
import { holdsExpression } from './test-expression.ts';
import { assign, NAME } from './variables.ts';
import {
  expandArithmetic,
  expandExpression,
  expandFields,
  expandPattern,
  expandSubject,
  type Scope,
} from './words.ts';

type Node = Bash.PipelineNode | Bash.AndOr | Bash.CompoundList;
/** The script of a command substitution has no text of its own. */
type Script = Bash.ParsedScript & { readonly text?: string };
type Work = (context: Context) => Promise<number>;

const DEPTH_MAX = 32;
/** The parser cannot be interrupted. */
const SCRIPT_CHARS_MAX = 2 ** 20;
const JOBS_MAX = 1000;
/** The memory of one write to a pipe, beside its data. */
const CHUNK_BYTES = 128;

let runningJobCount = 0;
let lastJobId = 0;

export function parseScript(text: string): Script {
  if (text.length > SCRIPT_CHARS_MAX)
    throw new RefusalError(`its script exceeds ${SCRIPT_CHARS_MAX / 2 ** 20} MiB`);
  return Object.assign(parse(text), { text });
}

export async function runScript(script: Script, context: Context): Promise<number> {
  const [error] = script.errors ?? [];
  if (error !== undefined) throw new RefusalError(`its script is invalid (${error.message})`);
  const { commands, text = '' } = script;
  const { shell } = context;
  const inner = { ...nested(context), isForked: false };
  for (const [at, statement] of commands.entries()) {
    await runList([statement], inner);
    if (shell.jump !== 'discard' || shell.isSubshell) continue;
    const next = commands[at + 1];
    if (next === undefined || /(?<!\\)\n/.test(text.slice(statement.end, next.pos)))
      shell.jump = null;
  }
  return commands.length === 0 ? 0 : shell.status;
}

export function nested(context: Context): Context {
  if (context.depth === DEPTH_MAX)
    throw new RefusalError(`it nests more than ${DEPTH_MAX} scripts or functions`);
  return { ...context, depth: context.depth + 1 };
}

/** Runs the whole of a shell or a subshell, and then its `EXIT` trap, which may change the exit code. */
export async function runToExit(context: Context, work: Work): Promise<number> {
  const { shell } = context;
  shell.status = await work(context);
  shell.jump = null;
  await runTrap('EXIT', context);
  return shell.status;
}

async function runTrap(event: 'EXIT' | 'ERR', context: Context): Promise<void> {
  const { shell } = context;
  const { status } = shell;
  const command = shell.traps.get(event);
  if (command === undefined || (event === 'ERR' && shell.isInErrorTrap)) return;
  const isInExitTrap = context.isInExitTrap || event === 'EXIT';
  shell.trapStatus = status;
  shell.isInErrorTrap ||= event === 'ERR';
  const isTested = shell.hasTestedTraps;
  await runScript(parseScript(command), { ...context, isTested, isInExitTrap });
  shell.variables.delete('_');
  if (event === 'ERR' && !isExiting(shell)) shell.isInErrorTrap = false;
  if (shell.jump === null) shell.status = status;
}

async function runList(statements: readonly Bash.Statement[], context: Context): Promise<number> {
  const { shell } = context;
  for (const { command, background } of statements) {
    if (shell.jump !== null) break;
    if (background === true) startJob(command, context);
    else await run(command, context);
  }
  return statements.length === 0 ? 0 : shell.status;
}

function startJob(command: Node, context: Context): void {
  const { shell } = context;
  if (runningJobCount === JOBS_MAX)
    throw new RefusalError(`it starts more than ${JOBS_MAX} background jobs`);
  const inner = { ...subshell(context), loopCount: 0 };
  if (shell.streams.get(0) === shell.script.input)
    inner.shell.streams.set(0, { read: inputOf('') });
  runningJobCount++;
  const exitCode = runToExit(inner, (it) => runForked(command, it)).finally(
    () => runningJobCount--,
  );
  const ended = exitCode.catch(shell.script.fail);
  const isRedirected = 'redirects' in command && command.redirects.some(replacesOutput);
  if (!isRedirected) shell.streams.get(1)?.writers?.push(ended);
  shell.lastJobId = ++lastJobId;
  shell.jobs.set(lastJobId, { exitCode, isReaped: false });
  shell.status = 0;
}

function replacesOutput({ operator, descriptor }: Bash.Redirection): boolean {
  return (
    !operator.startsWith('<') && (!descriptor || ('value' in descriptor && descriptor.value === 1))
  );
}

export async function run(node: Node, context: Context, checks: boolean = true): Promise<number> {
  const { shell, signal, startup } = context;
  await pace(signal);
  if (shell.jump !== null) return shell.status;
  startup?.onStep({ kind: 'syntax', node });
  // A command that sets the trap does not fire it.
  const isTrapped = shell.traps.has('ERR');
  const status = await runNode(node, refreshed(context));
  if (shell.jump !== null) return shell.status;
  shell.status = status;
  const isChecked =
    node.type === 'Pipeline' ? !isNegated(node) : /Command$|^Subshell$/.test(node.type);
  if (checks && isChecked) await checkStatus(context, isTrapped);
  return shell.status;
}

/** Runs a job or a part of a pipeline. A simple command or a subshell is then the process itself, so it fires no trap. */
function runForked(node: Node, context: Context): Promise<number> {
  if (node.type === 'Command')
    return run(node, { ...context, isForked: false, forkedCommand: node }, false);
  // `break` in a compound command does not see the loops around the pipeline.
  return run(node, { ...context, loopCount: 0 }, node.type !== 'Subshell');
}

/** A subshell that is the only command of another one shares its process, so the outer one fires no trap for it. */
function runSubshell({ body }: Bash.Subshell, context: Context): Promise<number> {
  const [only, other] = body.commands;
  const isShared = only?.command.type === 'Subshell' && !only.background && other === undefined;
  return isShared ? run(only.command, context, false) : run(body, context);
}

/** Returns whether the shell goes on after an assignment to a readonly variable, and no trap learns of it. */
export function survivesReadonly({ shell: { options, traps }, isInExitTrap }: Context): boolean {
  return !(options.has('posix') || options.has('errexit') || traps.has('ERR') || isInExitTrap);
}

function exitsOnError({ shell, ignoresErrexit }: Context): boolean {
  return shell.options.has('errexit') && ignoresErrexit !== true;
}

async function checkStatus(context: Context, isTrapped: boolean): Promise<void> {
  const { shell, isTested } = context;
  if (shell.status === 0 || isTested) return;
  if (isTrapped) await runTrap('ERR', context);
  // A forked compound command keeps the local variables for its `EXIT` trap.
  if (exitsOnError(context)) shell.jump ??= context.isForked ? 'exit' : 'errexit';
}

async function runNode(node: Node, context: Context): Promise<number> {
  switch (node.type) {
    case 'Command':
      return context.commands.run(node, context);
    case 'CompoundList':
      return runList(node.commands, context);
    case 'BraceGroup':
      return run(node.body, context);
    case 'Subshell':
      return runToExit({ ...subshell(context), loopCount: 0 }, (it) => runSubshell(node, it));
    case 'Redirected':
      return runRedirected(node, context);
    case 'Pipeline':
      return runPipeline(node, context);
    case 'AndOr':
      return runAndOr(node, context);
    case 'If':
      return runIf(node, context);
    case 'While':
      return runLoop(node, context, async (_, inner) => {
        return (await holds(node.clause, inner)) === (node.kind === 'while');
      });
    case 'For':
      return runFor(node, context);
    case 'ArithmeticFor':
      return runArithmeticFor(node, context);
    case 'Case':
      return runCase(node, context);
    case 'TestCommand':
      return Number(!(await holdsExpression(node.expression, scopeOf(context))));
    case 'ArithmeticCommand':
      return runArithmetic(await expandExpression(node.body, scopeOf(context)), context);
    case 'Function':
      context.shell.functions.set(node.name.value, node);
      return 0;
    default:
      throw unsupported(node.type.toLowerCase());
  }
}

/** Runs `work` with the redirections, or returns null if one of them fails. They stay in effect if `keeps` holds afterwards. */
export async function withRedirections(
  redirections: readonly Bash.Redirection[],
  scope: Scope,
  work: () => Promise<number>,
  keeps: () => boolean = () => false,
): Promise<number | null> {
  const saved = new Map<number, Stream | undefined>();
  const err = (data: Buffer | string): void => refreshed(scope).err(data);
  const hasFailed = await reportingErrors({ err }, async () => {
    for (const each of redirections) await redirect(each, scope, saved);
    return 0;
  });
  const status = hasFailed ? null : await work();
  if (hasFailed || !keeps()) restore(scope.shell.streams, saved);
  return status;
}

async function runRedirected(node: Bash.Redirected, context: Context): Promise<number> {
  const { shell } = context;
  const { redirects, command } = node;
  const before = command.type === 'Subshell' ? new Map(shell.variables) : null;
  const work = (): Promise<number> => {
    if (before !== null && [...shell.variables].some(([name, it]) => it !== before.get(name)))
      throw new RefusalError('it assigns a variable in the redirection of a subshell');
    return run(command, context);
  };
  const keeps = (): boolean => isExiting(shell) && !shell.unwindsAtExit;
  const status = await withRedirections(redirects, scopeOf(context), work, keeps);
  if (status !== null) return status;
  shell.status = 1;
  await checkStatus(context, true);
  return shell.status;
}

function runArithmetic(expression: string, { shell, err }: Context): number {
  try {
    return Number(evaluate(expression, shell) === 0n);
  } catch (error) {
    if (!(error instanceof InvalidExpressionError)) throw error;
    err(`((: invalid expression: ${expression}\n`);
    return 1;
  }
}

async function holds(condition: Node, context: Context): Promise<boolean> {
  return (await run(condition, { ...context, isTested: true })) === 0;
}

async function runAndOr({ commands, operators }: Bash.AndOr, context: Context): Promise<number> {
  for (const [at, command] of commands.entries()) {
    if (at > 0 && (operators[at - 1] === '&&') !== (context.shell.status === 0)) continue;
    await (at < operators.length ? holds(command, context) : run(command, context));
  }
  return context.shell.status;
}

async function runIf(node: Bash.If, context: Context): Promise<number> {
  for (const branch of [node, ...node.elif])
    if (await holds(branch.clause, context)) return run(branch.then, context);
  return node.else === undefined ? 0 : run(node.else, context);
}

async function runCase({ word, items }: Bash.Case, context: Context): Promise<number> {
  const scope = scopeOf(context);
  const subjects = await expandSubject(word, scope);
  for (const { pattern, body, terminator = ';;' } of items) {
    if (terminator !== ';;') throw unsupported(terminator);
    for (const it of pattern) {
      await pace(context.signal);
      const glob = new Glob(await expandPattern(it, { ...scope, inCase: 'pattern' }));
      const matchCount = subjects.filter((subject) => glob.matches(subject)).length;
      if (matchCount === subjects.length) return run(body, context);
      if (matchCount > 0) throw markError(word.text);
    }
  }
  return 0;
}

async function runLoop(
  node: Bash.While | Bash.For | Bash.ArithmeticFor,
  context: Context,
  begins: (round: number, inner: Context) => Promise<boolean>,
): Promise<number> {
  const { shell, commands } = context;
  const neverEnds =
    node.type !== 'For' && isEndless(node, shell, (it) => commands.findScript(it, context));
  const loopCount = context.loopCount + 1;
  const head: Context = { ...context, loopCount, ...(neverEnds && { loop: 'endless' }) };
  const body: Context = { ...head, loop: head.loop ?? 'finite' };
  let status = 0;
  for (let round = 0; shell.jump === null; round++) {
    const continues = await begins(round, head);
    if (!continues && shell.jump === null) break;
    status = await run(node.body, body);
    const isLoopJump = shell.jump === 'break' || shell.jump === 'continue';
    if (isLoopJump && --shell.jumpLevels === 0 && !land(shell, 'continue') && land(shell, 'break'))
      break;
  }
  return status;
}

async function runFor(node: Bash.For, context: Context): Promise<number> {
  const { name, wordlist } = node;
  const { shell } = context;
  if (!NAME.test(name.text)) throw unsupported(`for ${name.text}`);
  const values = wordlist ? await expandFields(wordlist, scopeOf(context)) : shell.args.slice(1);
  if (
    values.length > 0 &&
    shell.variables.get(name.value)?.isReadonly &&
    survivesReadonly(context)
  ) {
    context.err(`${name.value}: readonly variable\n`);
    return 1;
  }
  return runLoop(node, context, async (round) => {
    if (round < values.length) assign(shell, name.value, values[round]!);
    return round < values.length;
  });
}

function runArithmeticFor(node: Bash.ArithmeticFor, context: Context): Promise<number> {
  const calculate = (it: Bash.ArithmeticExpression | undefined): Promise<bigint> =>
    expandArithmetic(it === undefined ? '1' : sourceOf(it), scopeOf(context));
  return runLoop(node, context, async (round) => {
    await calculate(round === 0 ? node.initialize : node.update);
    return (await calculate(node.test)) !== 0n;
  });
}

/** The parser keeps no text of the three expressions of `for ((…))`. */
function sourceOf(node: Bash.ArithmeticExpression): string {
  switch (node.type) {
    case 'ArithmeticWord':
      return node.value;
    case 'ArithmeticCommandExpansion':
      return node.text;
    case 'ArithmeticGroup':
      return `(${sourceOf(node.expression)})`;
    case 'ArithmeticUnary':
      return node.prefix
        ? `${node.operator} ${sourceOf(node.operand)}`
        : `${sourceOf(node.operand)}${node.operator}`;
    case 'ArithmeticBinary':
      return `${sourceOf(node.left)} ${node.operator} ${sourceOf(node.right)}`;
    case 'ArithmeticTernary':
      return `${sourceOf(node.test)} ? ${sourceOf(node.consequent)} : ${sourceOf(node.alternate)}`;
  }
}

function isNegated({ prefixes }: Bash.Pipeline): boolean {
  return prefixes.filter(({ type }) => type === 'Negation').length % 2 === 1;
}

/** Runs the commands one after another, each with the whole output of the one before. */
async function runPipeline(node: Bash.Pipeline, outer: Context): Promise<number> {
  const { commands } = node;
  if (node.operators.includes('|&')) throw unsupported('|&');
  // An earlier command may never end, so a missing program must be reported first.
  for (const command of commands.slice(1)) {
    const name = command.type === 'Command' ? (command.name?.text ?? '') : '';
    if (/^[\w-]+$/.test(name) && !outer.commands.has(name, outer)) throw unsupported(name);
  }
  if (isNegated(node) && exitsOnError(outer)) outer.shell.ignoredNegations.add(node);
  const context = { ...outer, isTested: outer.isTested || outer.shell.ignoredNegations.has(node) };
  let input = outer.shell.streams.get(0) ?? {};
  let status = 0;
  for (const [at, command] of commands.entries()) {
    const next = commands[at + 1];
    const work: Work = (inner) => {
      inner.shell.streams.set(0, input);
      return runForked(command, inner);
    };
    let own: number;
    if (commands.length === 1) own = await run(command, context, false);
    else if (next === undefined) own = await runToExit(subshell(context), work);
    else {
      const result = await capture(context, work, linesReadBy(next));
      input = { read: inputOf(result.output) };
      own = result.status;
    }
    status = own || (outer.shell.options.has('pipefail') ? status : 0);
  }
  if (isNegated(node)) {
    if (outer.shell.jump === 'break' || outer.shell.jump === 'continue')
      outer.shell.status = Number(status === 0);
    return Number(status === 0);
  }
  // Bash checks a subshell at the end, and then the pipeline again.
  if (commands.length > 1 && commands.at(-1)!.type === 'Subshell') {
    outer.shell.status = status;
    await checkStatus(outer, true);
  }
  return status;
}

/** `head` ends the command before it, which may be a consumer that would never exit. */
function linesReadBy(node: Node): number {
  if (node.type !== 'Command' || node.name?.text !== 'head') return Infinity;
  return Number(
    /^-n?(\d+)$/.exec(node.args.map((it) => it.text).join('') || '-10')?.[1] ?? Infinity,
  );
}

/** Runs `work` in a subshell whose output is a pipe. */
async function capture(
  context: Context,
  work: Work,
  linesMax: number = Infinity,
): Promise<{ output: Buffer; status: number }> {
  const chunks: Buffer[] = [];
  const enough = new AbortController();
  let sizeBytes = 0;
  let lineCount = 0;
  const write = (data: Buffer | string): void => {
    sizeBytes += data.length + CHUNK_BYTES;
    if (sizeBytes > FILES_BYTES_MAX)
      throw new RefusalError(`it pipes more than ${FILES_BYTES_MAX / 2 ** 20} MiB`);
    const chunk = Buffer.from(data);
    chunks.push(chunk);
    if (linesMax === Infinity) return;
    for (let at = chunk.indexOf('\n'); at >= 0 && lineCount < linesMax; lineCount++)
      at = chunk.indexOf('\n', at + 1);
    if (lineCount >= linesMax) enough.abort();
  };
  const writers: Promise<unknown>[] = [];
  const cutShort = linesMax < Infinity && {
    signal: AbortSignal.any([context.signal, enough.signal]),
    isCutShort: true,
  };
  const inner = { ...subshell(context), ...cutShort };
  inner.shell.streams.set(1, { write, writers });
  const status = await runToExit(inner, work).catch((error: unknown) => {
    if (enough.signal.aborted && !(error instanceof RefusalError)) return 0;
    throw error;
  });
  for (const writer of writers) await writer;
  return { output: Buffer.concat(chunks), status };
}

/** `onStatus` learns the exit code of each command substitution. */
export function scopeOf(context: Context, onStatus: (status: number) => void = () => {}): Scope {
  return {
    ...context,
    isDeclaration: false,
    substitute: async (script, kind) => {
      const { output, status } = await capture(context, (inner) => {
        if (kind === 'command') enterCommandSubstitution(inner);
        return runSubstitution(script, inner);
      });
      if (kind === 'command') {
        context.shell.status = status;
        onStatus(status);
      }
      return output;
    },
  };
}

function enterCommandSubstitution({ shell, isTested }: Context): void {
  if (!shell.options.has('inherit_errexit')) shell.options.delete('errexit');
  shell.hasTestedTraps = isTested;
  shell.runsString = true;
  shell.unwindsAtExit = shell.calls.length === 0;
}

/** `$(<FILE)` stands for the content of the file. */
async function runSubstitution(script: Bash.ParsedScript, context: Context): Promise<number> {
  const only = script.commands.length === 1 ? script.commands[0]!.command : undefined;
  const isRead =
    only?.type === 'Command' &&
    only.name === undefined &&
    only.prefix.length + only.suffix.length === 1 &&
    only.redirects[0]?.operator === '<';
  if (!isRead) return runScript(script, context);
  const status = await withRedirections(only.redirects, scopeOf(context), async () => {
    const process = refreshed(context);
    process.out(readFile('-', process));
    return 0;
  });
  return status ?? 1;
}
