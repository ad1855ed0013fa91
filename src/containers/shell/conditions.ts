/** `test`, `[` and `[[`. */
import { resolve } from 'node:path/posix';
import type { TestBinaryExpression, TestExpression } from 'unbash';
import { calculate, integerOf } from './arithmetic.ts';
import { type Process, readFile, unsupported } from './process.ts';
import { itemsOf, update } from './shell-state.ts';
import { matchInBash } from './text/bash-match.ts';
import { expandPattern, expandText, matchesGlob, type Scope } from './words.ts';

const EXIT_CODE_USAGE = 2;
const COMPARISONS: ReadonlyMap<string, string> = new Map(
  Object.entries({ '-eq': '==', '-ne': '!=', '-lt': '<', '-le': '<=', '-gt': '>', '-ge': '>=' }),
);

export function test(args: readonly string[], process: Process): number {
  const [first = '', second = '', third = ''] = args;
  if (args.length < 2) return Number(first === '');
  if (first === '!') return Number(test(args.slice(1), process) === 0);
  if (args.length === 2) return Number(!holdsUnary(first, second, process));
  if (args.length === 3 && /^[!=]?=$/.test(second))
    return Number((first === third) === (second === '!='));
  const comparison = COMPARISONS.get(second);
  if (args.length > 3 || comparison === undefined) throw unsupported(`test ${args.join(' ')}`);
  if ([first, third].every((it) => /^\s*-?\d+\s*$/.test(it)))
    return Number(!calculate(BigInt(first), comparison, BigInt(third)));
  process.err('test: integer expression expected\n');
  return EXIT_CODE_USAGE;
}

function holdsUnary(operator: string, operand: string, process: Process): boolean {
  if (operator === '-n' || operator === '-z') return (operand === '') === (operator === '-z');
  if (!/^-[defrsx]$/.test(operator)) throw unsupported(`test ${operator} ${operand}`);
  const path = resolve(process.directory, operand);
  const { files } = process.machine;
  if (operand === '') return false;
  if (files.has(path))
    return operator === '-s' ? readFile(path, process).length > 0 : operator !== '-d';
  if (files.paths.some((it) => it.startsWith(`${path}/`))) return operator !== '-f';
  if (path.startsWith('/opt/')) process.startup?.onAdvancedScript(`test ${operator} ${path}`);
  const [, place, tool = ''] = /^\/opt\/(bitnami\/)?kafka\/bin\/(.+)\.sh$/.exec(path) ?? [];
  if (process.machine.tools.kafkaToolNames.includes(tool))
    return (place ? /^(?:bitnami|soldevelo)/ : /^(?:apache|wurstmeister)/).test(
      process.machine.image.vendor,
    );
  // The real image may have this file.
  if (/\/bin\/|^\/opt\/(?!.*testcontainers)|^\/etc\/\w+\/docker\//.test(path))
    throw unsupported(`test ${operator} ${path}`);
  return false;
}

export async function holdsExpression(node: TestExpression, scope: Scope): Promise<boolean> {
  switch (node.type) {
    case 'TestGroup':
      return holdsExpression(node.expression, scope);
    case 'TestNot':
      return (await holdsExpression(node.operand, scope)) === (node.negations.length % 2 === 0);
    case 'TestUnary':
      return holdsUnary(node.operator, await expandText(node.operand, scope), scope);
    case 'TestBinary':
      return holdsBinary(node, scope);
    case 'TestLogical': {
      const deciding = node.operator === '||';
      for (const it of node.operands)
        if ((await holdsExpression(it, scope)) === deciding) return deciding;
      return !deciding;
    }
  }
}

async function holdsBinary(
  { left, operator, right }: TestBinaryExpression,
  scope: Scope,
): Promise<boolean> {
  const { shell } = scope;
  const text = await expandText(left, scope);
  if (/^[!=]?=$/.test(operator))
    return (await matchesGlob(text, right, scope)) !== (operator === '!=');
  if (operator === '=~') {
    const groups = await matchInBash(await expandPattern(right, scope), text, scope);
    update(shell, 'BASH_REMATCH', { items: itemsOf(groups) });
    return groups.length > 0;
  }
  const comparison = COMPARISONS.get(operator);
  if (comparison === undefined) throw unsupported(`[[ ${operator} ]]`);
  return (
    calculate(
      integerOf(text, shell),
      comparison,
      integerOf(await expandText(right, scope), shell),
    ) !== 0n
  );
}
