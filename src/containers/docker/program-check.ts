/**
 * Finds out, without running it, whether Odradek's image has every program of a command and of its mounted scripts. In
 * doubt, a program counts as missing: the service then keeps its own image, which is always correct.
 */
import { posix } from 'node:path';
import type * as Bash from 'unbash';
import { forEachChild, parse } from 'unbash';
import { anyOf } from '../../base/text/any-of.ts';
import type { ComposeService } from '../compose/file/service.ts';
import { MountedFiles } from '../compose/mounted-files.ts';
import { REDPANDA_ENTRY_POINT } from '../image/images.ts';
import { findToolOfClass } from '../shell/tool-classes.ts';
import type { ToolSyntax } from '../shell/tool-syntax.ts';

type Words = readonly string[];

export type ImageContents = { readonly programs: ReadonlySet<string>; readonly tools: ToolSyntax };

/**
 * Which options of `rpk` count as missing. Except with `all`, so does `cluster config`.
 *
 * - `none`: for whatever decides a broker's image. That image must stay the same between releases, because the other
 *   one cannot read the broker's records.
 * - `harmful`: those that make a command fail or print something else than expected.
 * - `all`: also those that a command ignores.
 */
export type RpkCheck = 'none' | 'harmful' | 'all';

const PATH: Words = ['/usr/local/bin', '/usr/bin', '/opt/kafka/bin'];
const BUILTINS: Words = [
  ...': [ break cd continue declare exit export getopts kill let local mapfile read'.split(' '),
  ...'readarray readonly return set shift shopt trap ulimit umask unset wait'.split(' '),
];
/** These programs run their first argument that is no option, number or assignment. */
const WRAPPER = /^(?:env|exec|timeout|xargs)$/;
const WRAPPER_ARGUMENT = /^(?:-|\d|\w+=|\{\}$|(?:SIG)?(?:KILL|TERM|INT)$)/;
/** These programs of the image start a server from a properties file, whose paths Odradek does not control. */
const STARTS_FROM_FILE = /(?:server|registry|rest)-start|^connect-/;
/** The options of the programs that the image has only in part. */
const OPTIONS: ReadonlyMap<string, RegExp> = new Map(
  Object.entries({
    curl: anyOf(
      /^-[fsSkIi]*(?:[fsSkIi]$|[ouwmXHd])/,
      /^--(?:fail|silent|show-error|insecure|head|include|output|user|write-out|max-time)$/,
      /^--(?:connect-timeout|request|header|data|data-raw|data-binary)$/,
    ),
    wget: /^-(?:q|nv|T|q?O.*|-(?:quiet|no-verbose|tries=1|spider|timeout=.*|no-check-certificate))$/,
    nc: /^-[46nNvz]*(?:[wq]\d*)?$/,
  }),
);
const SUBCOMMANDS: ReadonlyMap<string, RegExp> = new Map(
  Object.entries({ cub: /^(?:kafka|sr|kr|zk)-ready$/, ub: /^kafka-ready$/, dub: /^wait$/ }),
);
/** These commands of `rpk` ignore unknown options, of which only `RPK_OUTPUT` would change what a script parses. */
const RPK_STATUS = /^cluster (?:health|info)$/;
const RPK_OUTPUT = /^(?:--format|-[dt]$|--print-(?:detailed-)?topics)/;
const SCRIPTS_MAX = 100;

/** The image's `kafka-dump-log` lacks the decoders of internal topics. */
function runsClass([className = '', ...args]: Words): boolean {
  return findToolOfClass(className) !== undefined && !args.some((it) => /-decoder/.test(it));
}

export class ProgramCheck {
  /** Every command that was found, with the values of the known variables. */
  readonly commands: Words[] = [];
  private readonly image: ImageContents;
  private readonly rpkCheck: RpkCheck;
  private readonly files: MountedFiles;
  private readonly variables: Map<string, string>;
  private readonly functions: Set<string> = new Set();
  private directory: string;
  private scriptCount: number = 0;

  constructor(service: ComposeService, image: ImageContents, rpkCheck: RpkCheck) {
    this.image = image;
    this.rpkCheck = rpkCheck;
    this.files = new MountedFiles(service.mounts);
    this.variables = new Map([['KAFKA_HOME', '/opt/kafka'], ...service.environment]);
    this.directory = service.workingDir || '/';
  }

  /** Returns the first program, subcommand or option of a command that the image lacks. */
  findMissing(words: Words): string | undefined {
    const [word, ...args] = words;
    if (word === undefined || this.functions.has(word)) return undefined;
    this.commands.push(words);
    if (word === 'cd') this.directory = posix.resolve(this.directory, args[0] ?? '/');
    if (BUILTINS.includes(word)) return undefined;
    if (word === '.' || word === 'source') return this.inFile(args[0] ?? '');
    const paths = word.includes('/')
      ? [posix.resolve(this.directory, word)]
      : PATH.map((it) => `${it}/${word}`);
    const mounted = paths.find((it) => this.files.has(it));
    if (mounted !== undefined) return this.inFile(mounted, args);
    const name = posix.basename(word);
    const exists = word === 'exec' || paths.some((it) => this.image.programs.has(it));
    if (!exists || STARTS_FROM_FILE.test(name)) return word;
    return this.inArguments(word === REDPANDA_ENTRY_POINT ? word : name, args);
  }

  private inArguments(name: string, args: Words): string | undefined {
    const from = (at: number): Words => (at < 0 ? [] : args.slice(at));
    if (WRAPPER.test(name))
      return this.findMissing(from(args.findIndex((it) => !WRAPPER_ARGUMENT.test(it))));
    if (/^(?:ba|da)?sh$/.test(name)) {
      const at = args.findIndex((it) => !/^[-+]|^(?:pipefail|errexit)$/.test(it));
      if (at < 0) return undefined;
      const isInline = args.slice(0, at).some((it) => /^-\w*c/.test(it));
      return isInline ? this.inScript(args[at]!) : this.inFile(args[at]!, args.slice(at + 1));
    }
    if (
      name.endsWith('entrypoint.sh') &&
      !/^(?:redpanda|topic|group|cluster)\b/.test(args[0] ?? '')
    )
      return this.findMissing(args);
    if (name === 'rpk' || name === REDPANDA_ENTRY_POINT) return this.inRpk(args);
    if (/^kafka-run-class(?:\.sh)?$/.test(name) && !runsClass(args))
      return `${name} ${args[0] ?? ''}`.trim();
    if (SUBCOMMANDS.get(name)?.test(args[0] ?? '') === false) return `${name} ${args[0]}`;
    const option = args.find((it) => /^-./.test(it) && OPTIONS.get(name)?.test(it) === false);
    return option === undefined ? undefined : `${name} ${option}`;
  }

  private inRpk(args: Words): string | undefined {
    if (/^redpanda\s+start\b/.test(args.join(' '))) return undefined;
    const { command, isSupported, settings } = this.image.tools.parseRpk(args, {});
    if (!isSupported) return `rpk ${command}`;
    if (command === 'cluster config set' && this.rpkCheck !== 'all') return 'rpk cluster config';
    if (settings.size > 0) return `rpk -X ${[...settings.keys()][0]}`;
    const option = this.findRpkOption(command, args);
    return option ? `rpk ${command} ${option}` : undefined;
  }

  private findRpkOption(command: string, args: Words): string | undefined {
    if (this.rpkCheck === 'none') return undefined;
    // A variable may have held several options.
    const words = args.flatMap((it) => (/^-[\w-]+\s/.test(it) ? it.trim().split(/\s+/) : it));
    if (RPK_STATUS.test(command)) {
      const output = words.find((it) => RPK_OUTPUT.test(it));
      if (output !== undefined || this.rpkCheck === 'harmful') return output;
    }
    const { tools } = this.image;
    return tools.findMissingRpkOption(tools.parseRpk(words, {}));
  }

  private inFile(word: string, args: Words = []): string | undefined {
    const path = posix.resolve(this.directory, word);
    if (!this.files.has(path)) return this.image.programs.has(path) ? undefined : word;
    const text = this.files.readText(path);
    // The widespread wait-for-it.sh builds its commands in variables. It needs nothing else than the command after `--`.
    if (text.includes('WAITFORIT_CLI'))
      return args.includes('--') ? this.findMissing(args.slice(args.indexOf('--') + 1)) : undefined;
    const interpreter = /^#!\s*(?:\S*\/env\s+)?(\S+)/.exec(text)?.[1] ?? 'sh';
    return /(?:^|\/)(?:ba|da)?sh$/.test(interpreter) ? this.inScript(text) : interpreter;
  }

  private inScript(text: string): string | undefined {
    if (++this.scriptCount > SCRIPTS_MAX) return 'a script that calls itself';
    const commands: Bash.Command[] = [];
    const visit = (node: Bash.SyntaxNode): void => {
      if (node.type === 'Function') this.functions.add(node.name.value);
      if (node.type === 'Command') commands.push(node);
      forEachChild(node, visit);
    };
    visit(parse(text));
    for (const { name, args, prefix } of commands) {
      for (const it of [...prefix, ...args])
        if (it.type === 'Assignment' && it.value.type === 'Word')
          this.variables.set(it.name, this.expand(it.value.value));
      const words = args.map((it) => this.expand(it.type === 'Word' ? it.value : it.text));
      // A variable such as `$TOOL` may hold a program and its first options.
      const first = name === undefined ? [] : this.expand(name.value).trim().split(/\s+/);
      const missing = first.length === 0 ? undefined : this.findMissing([...first, ...words]);
      if (missing !== undefined) return missing;
    }
    return undefined;
  }

  private expand(text: string): string {
    return text.replace(/\$(?:(\w+)|\{(\w+)\})/g, (all, a, b) => this.variables.get(a ?? b) ?? all);
  }
}
