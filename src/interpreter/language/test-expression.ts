/** The conditional command `[[ … ]]`. */
import type { TestBinaryExpression, TestExpression } from 'unbash';
import { unsupported } from '../process.ts';
import { compareIntegers, compareTexts, holdsUnary, INTEGER_OPERATOR } from '../test-command.ts';
import { escapePattern, matchInBash } from '../text/bash-match.ts';
import { evaluate } from './arithmetic.ts';
import { Glob } from './glob.ts';
import { assignArray, itemsOf } from './variables.ts';
import { expandPattern, expandText, type Scope } from './words.ts';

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
  // In Bash, `]]` ends the command even where an operand is missing, which is a syntax error.
  if (right.text === ']]') throw unsupported(`${operator} ]]`);
  const text = await expandText(left, scope);
  if (/^[!=]?=$/.test(operator)) {
    const pattern = await expandPattern(right, scope);
    // Here, Bash also takes extended patterns from a variable.
    if (/[?*+@!]\(.*\)/s.test(pattern.replace(/\\./gs, '_'))) throw unsupported(pattern);
    return new Glob(pattern).matches(text) !== (operator === '!=');
  }
  if (operator === '=~') {
    const groups = await matchInBash(await expandPattern(right, scope, escapePattern), text, scope);
    assignArray(shell, 'BASH_REMATCH', itemsOf(groups));
    return groups.length > 0;
  }
  const other = await expandText(right, scope);
  if (operator === '<' || operator === '>') return compareTexts(text, operator, other);
  if (!INTEGER_OPERATOR.test(operator)) throw unsupported(`[[ ${operator} ]]`);
  return compareIntegers(evaluate(text, shell), operator, evaluate(other, shell));
}
