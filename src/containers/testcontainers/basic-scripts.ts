/**
 * Defines the basic start scripts, which are roughly those of the official modules. Beside a Docker daemon, a container with
 * any other script runs there by default. These lists must not grow with the interpreter: an upgrade would then take a
 * container away from Docker without being asked to.
 */
import { basename } from 'node:path/posix';
import type * as Bash from 'unbash';
import { anyOf } from '../../base/text/any-of.ts';
import type { Step } from '../../interpreter/machine.ts';
import { refuseOptional } from './selection.ts';

type Args = readonly string[];

const BASIC_COMMAND = anyOf(
  /^(?::|\.|true|false|chmod|mkdir|touch|hostname|source|exit|export|wait)(?: |$)/,
  /^(?:run|break|continue|set(?: -[euxo]+| pipefail)*|sleep (?:[\d.]+s?|infinity))$/,
  /^(?:cat(?!.* -\S)(?: |$)|cd (?!-$)|exec |unset[\w ]*$|wc -l$)/,
  /^(?:rpk(?!.* (?:registry|config|user) )|zookeeper-server-start|cub kafka-ready (?:-b \S+ )?1)(?: |$)/,
  // With any other file, the check of the broker's own files gives the reason.
  /^kafka-(?!server-start \/etc\/kafka\/kafka\.|metadata-shell|storage .*(?: -S|--add-scram)|(?:avro|protobuf|json-schema)-)/,
  /^nc .*-v?z/,
  /^(?:awk \{ ?print \$\d ?\}|cut -d ?. -f ?\d|sed -i \/\w+\/d \/etc\/confluent\/docker\/configure)$/,
);
/** The commands that are basic only in some forms, which their joined arguments would not show. */
const BASIC_FORMS: ReadonlyMap<string, (args: Args) => boolean> = new Map(
  Object.entries<(args: Args) => boolean>({
    test: (args) => args.length > 1 && isBasicTest(args),
    '[': (args) => isBasicTest(args.slice(0, -1)),
    grep: isBasicGrep,
    echo: (args) => !/^(?:-[ne]+ )*-n*e/.test(args.join(' ')) || args.every(hasBasicEscapes),
    printf: ([format = '-']) => !/^-|%[^s]/.test(format) && hasBasicEscapes(format),
  }),
);
const BASIC_PARAMETER =
  /^\$(?!\{?(?:RANDOM|SECONDS|PWD)\b)(?:(?:\w+|[@*?])$|\{(?:\w+|[@*?])\}$|\{(?:\w+|\?):-)/;
const RARE_CLASS = /\[:(?:cntrl|graph|print|punct|word|xdigit):\]/;
const BASIC_NODE = anyOf(
  /^(?:Command|CompoundList|BraceGroup|Subshell|Redirected|Pipeline|AndOr|If|While|For)$/,
  /^(?:SingleQuoted|DoubleQuoted|AnsiCQuoted|CommandExpansion|HereDoc|HereString)$/,
);

/** Throws a `RefusalError` unless the step is one of a basic start script. */
export function checkBasicStep(step: Step): void {
  const feature = findAdvancedFeature(step);
  if (feature !== null) refuseOptional(`its start script uses \`${feature}\``);
}

function findAdvancedFeature(step: Step): string | null {
  if (step.kind === 'syntax') return findAdvancedSyntax(step.node);
  if (step.kind === 'image-path') {
    const { command, path } = step;
    return path.startsWith(command.startsWith('test') ? '/opt/' : '/etc/')
      ? `${command} ${path}`
      : null;
  }
  const [path = '', ...args] = step.words;
  const name = /(?:kafka|zookeeper)-[^/]*$/.test(path) ? basename(path, '.sh') : basename(path);
  const line = [name, ...args].join(' ').replaceAll('\n', ' ');
  return (BASIC_FORMS.get(name)?.(args) ?? BASIC_COMMAND.test(line)) ? null : name;
}

function findAdvancedSyntax(node: Bash.SyntaxNode): string | null {
  switch (node.type) {
    case 'Assignment': {
      const { name, value, append, index } = node;
      return value.type !== 'Word' || append || index || name === 'IFS' ? `${name}=` : null;
    }
    case 'Redirect':
      return isBasicRedirect(node) ? null : `${node.operator}${node.target?.text}`;
    case 'SimpleExpansion':
    case 'ParameterExpansion':
      return BASIC_PARAMETER.test(node.text) ? null : node.text.slice(0, 40);
    case 'Word':
      return /^[^{]*\{,6\}$/.test(node.text) ? null : node.text.slice(0, 40);
    case 'Glob':
      return RARE_CLASS.test(node.text) ? node.text.slice(0, 40) : null;
    case 'TestCommand':
      return '[[';
    case 'ArithmeticCommand':
    case 'ArithmeticFor':
      return '((';
    default:
      if (BASIC_NODE.test(node.type)) return null;
      return 'text' in node ? node.text.slice(0, 40) : node.type.toLowerCase();
  }
}

function isBasicRedirect({ operator, descriptor, target }: Bash.Redirect): boolean {
  if (operator === '<' || target?.value.startsWith('/dev/tcp/')) return true;
  const number = descriptor === undefined ? 1 : 'value' in descriptor && descriptor.value;
  const isKnown =
    operator === '>&' ? /^[12]$/.test(target?.value ?? '') : !operator.startsWith('<');
  return isKnown && (number === 1 || number === 2);
}

function isBasicTest(args: Args): boolean {
  const rest = args.slice(
    Math.max(
      args.findIndex((it) => it !== '!'),
      0,
    ),
  );
  if (rest.length === 3) return /^[!=]?=$/.test(rest[1]!);
  return rest.length <= 2 && /^-[efnsxz]$/.test(rest[0] ?? '');
}

function isBasicGrep(args: Args): boolean {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const isFlag = (word: string, at: number): boolean => at <= end && word.startsWith('-');
  const flags = args.filter(isFlag).join('');
  const [pattern, , other] = args.filter((it, at) => !isFlag(it, at));
  if (pattern === undefined || other !== undefined || /[^-EFciqvwx]/.test(flags)) return false;
  return flags.includes('F') || !(/(?<!\\)\\[<>d]/.test(pattern) || RARE_CLASS.test(pattern));
}

function hasBasicEscapes(text: string): boolean {
  return !/\\\w/.test(text.replace(/\\(?:033|x1[bB]|[entr\\])/g, ''));
}
