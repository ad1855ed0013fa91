/**
 * Lists the commands of a service's scripts from `unbash`'s syntax tree, without running them. It follows `sh -c`, `eval`,
 * functions and mounted scripts. The text of a here-document is data, unless a shell reads it.
 */
import { posix } from 'node:path';
import type * as Bash from 'unbash';
import { forEachChild, parse } from 'unbash';
import { orElse } from '../../base/or-else.ts';
import type { ComposeService } from './file/service.ts';
import { MountedFiles } from './mounted-files.ts';
import { mountedScripts } from './script-text.ts';

type Words = readonly string[];

export type ScriptCommand = {
  /**
   * The program and its arguments, without wrappers such as `env`, or a script that is followed. A word with the variable
   * of a loop appears once for each value, and an unknown variable stays as it is written.
   */
  readonly words: Words;
  /** The values that it assigns, its wrappers, and the options that it gives to the image's entry point. */
  readonly prefix: Words;
  readonly directory: string;
  readonly redirects: readonly { readonly operator: string; readonly target: string }[];
  /** The text of its here-documents. */
  readonly input: string;
  /** Whether the command runs at every start, and its words are no guess. */
  readonly isCertain: boolean;
  /** Whether the program only runs commands that are listed themselves, as `sh -c` does. */
  readonly isFollowed: boolean;
};

const SHELL = /^(?:(?:\S*\/)?(?:ba|da|a)?sh|su|source|\.)$/;
const WRAPPER = /^(?:sudo|exec|env|busybox|-.*|\w+=.*)$/s;
/** These commands neither fail nor end a script, so the next command always runs. */
const ALWAYS_SUCCEEDS = /^(?:echo|export|set|sleep|rm -\w*f\w*)(?: |$)/;
const SUBSHELL = /^(?:Subshell|Function|(?:Arithmetic)?CommandExpansion|ProcessSubstitution)$/;
const BRANCH = /^(?:If|Case|While|AndOr)$/;
/** These programs run one of their arguments. */
const LAUNCHER = /^(?:\S*\/)?(?:nohup|gosu|su-exec|setsid|timeout|nice|tini|dumb-init)$/;
const TARGET_OPTION = /^(?:-[a-su-zA-Z]*t|--target-directory=?)/;
/** These limits end scripts that call themselves or double their variables. */
const CALLS_MAX = 200;
const VALUES_MAX = 1000;
const VALUE_CHARS_MAX = 2 ** 16;
const WORD_CHARS_MAX = 2 ** 20;

export function scriptCommands(service: ComposeService): ScriptCommand[] {
  const reader = new ScriptReader(service);
  reader.call([...(service.entrypoint ?? []), ...(service.command ?? [])]);
  // A script can also run in ways that are not followed, such as from a copy.
  reader.isCertain = false;
  for (const text of mountedScripts(service)) if (!reader.scripts.has(text)) reader.read(text);
  return reader.commands;
}

/** Returns a line for each command that a service runs, without the scripts that `sh -c` or `eval` is given. */
export function commandLines(service: ComposeService): string {
  return linesOf(scriptCommands(service));
}

export function linesOf(commands: readonly ScriptCommand[]): string {
  return commands.map((it) => it.words.join(' ')).join('\n');
}

function concatenations(starts: Words, ends: Words): Words {
  const values = starts
    .slice(0, Math.ceil(VALUES_MAX / ends.length))
    .flatMap((it) => ends.map((end) => it + end))
    .slice(0, VALUES_MAX);
  const chars = values.reduce((sum, it) => sum + it.length, 0);
  return chars > WORD_CHARS_MAX || values.some((it) => it.length > VALUE_CHARS_MAX)
    ? ['$_']
    : values;
}

class ScriptReader {
  readonly commands: ScriptCommand[] = [];
  readonly scripts: Set<string> = new Set();
  /** Whether the next command runs at every start. */
  isCertain: boolean = true;
  private readonly files: MountedFiles;
  private readonly functions: Map<string, Bash.SyntaxNode> = new Map();
  /** The here-documents that were written to files, by path. */
  private readonly documents: Map<string, string> = new Map();
  /** The values that each variable can have. NUL separates the elements of an array. */
  private variables: Map<string, Words>;
  private directory: string;
  /** Whether a word of the current command has a default value, or a wildcard in quotes. */
  private hasGuess: boolean = false;
  /** The here-documents of the previous command in a pipeline. */
  private piped: string = '';
  private callCount: number = 0;
  /** Inside a branch, a variable may keep its earlier value. */
  private branchDepth: number = 0;

  constructor({ workingDir, mounts, environment }: ComposeService) {
    this.files = new MountedFiles(mounts);
    this.variables = new Map([...environment].map(([name, it]) => [name, [it]]));
    this.directory = posix.resolve('/', workingDir);
  }

  read(text: string): void {
    this.scripts.add(text);
    const script = ++this.callCount > CALLS_MAX ? undefined : parse(text);
    if (script === undefined || script.errors?.length) {
      // Each line then counts as a call of an unknown program, which may use all of its words.
      this.isCertain = false;
      for (const line of text.split('\n')) this.add(['$0', ...line.split(/[\s"'`;&|()<>]+/)]);
    }
    if (script !== undefined) forEachChild(script, (it) => this.visit(it));
  }

  call(given: Words, redirects: readonly Bash.Redirection[] = [], values: Words = []): void {
    const start = given.findIndex((it) => !WRAPPER.test(it));
    const words = start < 0 ? [] : given.slice(start);
    const [program = '', ...args] = words;
    const input = redirects.map((it) => this.documentOf(it)).join('');
    const targets = redirects.flatMap((it) =>
      it.type === 'Redirect' && it.target && !/^(?:\d|-)$/.test(it.target.text)
        ? this.fieldsOf(it.target).map((target) => ({ operator: it.operator, target }))
        : [],
    );
    const script = this.findScript(words, input || this.piped);
    // Only the container's own command passes its certainty on to a script.
    if (start > 0 || (script !== undefined && this.commands.length > 0)) this.isCertain = false;
    const isFollowed = script !== undefined && !words.slice(1).some((it) => SHELL.test(it));
    const own = words.filter((it) => !(isFollowed && /\s/.test(it) && script.includes(it)));
    const prefix = [...values, ...given.slice(0, given.length - words.length)];
    this.add(own, { prefix, redirects: targets, input, isFollowed });
    const document = program === 'tee' ? input || this.piped : input;
    this.piped = document;
    for (const it of targets) this.writeDocument(it.target, document, it.operator === '>>');
    for (const it of args) this.writeDocument(it, document, args.includes('-a'));
    if (/^(?:cp|mv|install)$/.test(posix.basename(program))) this.copyDocuments(args);
    if (program === 'cd') this.directory = posix.resolve(this.directory, args.at(-1) ?? '.');
    const body = this.functions.get(program);
    if (body !== undefined && ++this.callCount <= CALLS_MAX) {
      for (const [at, it] of args.entries()) this.variables.set(`${at + 1}`, [it]);
      this.visit(body);
    } else if (/^(?:eval|source|\.)$/.test(program)) this.read(script ?? '');
    else if (script !== undefined) this.inSubshell(() => this.read(script));
    if (!ALWAYS_SUCCEEDS.test(words.join(' '))) this.isCertain = false;
  }

  private writeDocument(file: string, text: string, isAppended: boolean): void {
    if (text === '') return;
    const path = posix.resolve(this.directory, file);
    this.documents.set(path, (isAppended ? this.textOf(path) : '') + text);
  }

  /** The target of a copy may be a file or a directory. */
  private copyDocuments(args: Words): void {
    const paths = args.map((it) => posix.resolve(this.directory, it.replace(TARGET_OPTION, '')));
    const option = args.findIndex((it) => TARGET_OPTION.test(it));
    const isAttached = args[option]?.replace(TARGET_OPTION, '') !== '';
    const [target = ''] = paths.splice(option < 0 ? -1 : option + (isAttached ? 0 : 1), 1);
    for (const path of paths) {
      const text = this.documents.get(path);
      if (text === undefined) continue;
      this.documents.set(target, text).set(posix.join(target, posix.basename(path)), text);
    }
  }

  private add(words: Words, rest: Partial<ScriptCommand> = {}): void {
    const { directory } = this;
    const isCertain = this.isCertain && !this.hasGuess;
    const defaults = { prefix: [], redirects: [], input: '', isFollowed: false };
    this.commands.push({ words, directory, isCertain, ...defaults, ...rest });
  }

  /** Returns the text of the script that a command runs. Another program, such as `timeout`, may start its shell. */
  private findScript(words: Words, input: string): string | undefined {
    const [program = ''] = words;
    if (program === 'eval' || program === 'trap') return words.slice(1).join(' ');
    const shell = words.findIndex((it, at) => SHELL.test(it) && (at === 0 || it.endsWith('sh')));
    if (shell > 0) this.isCertain = false;
    const args = words.slice(shell + 1);
    const isOperand = (word: string): boolean => !/^[-+]|^(?:pipefail|errexit)$/.test(word);
    const operand = args.find(isOperand);
    const isDocument = (word: string): boolean =>
      this.documents.has(posix.resolve(this.directory, word));
    const launched = (LAUNCHER.test(program) && args.find(isDocument)) || program;
    const file = shell < 0 ? launched.replace(/^[^/]*$/, '/usr/local/bin/$&') : operand;
    const text = this.textOf(posix.resolve(this.directory, file ?? ''));
    if (text !== '') return /^#!(?!.*sh\b)|\0/.test(text) ? undefined : text;
    if (shell < 0) return undefined;
    const option = args.findIndex((it) => /^-\w*c\w*$/.test(it));
    if (option < 0) return (operand === undefined && input) || undefined;
    // `su` has its user in front of `-c`.
    if (args.slice(0, option).some(isOperand)) this.isCertain = false;
    return args.slice(option + 1).find(isOperand);
  }

  private textOf(path: string): string {
    // A file that is too large or cannot be read counts as an unknown program.
    const read = (): string => (this.files.has(path) ? this.files.readText(path) : '');
    return this.documents.get(path) ?? orElse(read, '');
  }

  private visit(node: Bash.SyntaxNode): void {
    const visitChildren = (): void => forEachChild(node, (it) => this.visit(it));
    if (node.type === 'Statement') this.piped = '';
    else if (/^(?:If|For|While|Case|Select|Pipeline|Function|Subshell)$/.test(node.type))
      this.isCertain = false;
    if (node.type === 'Function') this.functions.set(node.name.value, node.body);
    if (node.type === 'For')
      this.variables.set(node.name.value, node.wordlist?.flatMap((it) => this.fieldsOf(it)) ?? []);
    if (BRANCH.test(node.type)) this.branchDepth++;
    if (SUBSHELL.test(node.type)) {
      const { isCertain } = this;
      this.isCertain = false;
      this.inSubshell(visitChildren);
      this.isCertain = isCertain;
    } else if (node.type === 'AndOr') {
      for (const [at, it] of node.commands.entries()) {
        if (node.operators[at - 1] === '||') this.isCertain = false;
        this.visit(it);
      }
    } else visitChildren();
    if (BRANCH.test(node.type)) this.branchDepth--;
    if (node.type === 'Command') this.visitCommand(node);
    else if (node.type === 'Redirected') this.call([], node.redirects);
    else if (node.type === 'TestUnary') this.call(['test', ...this.fieldsOf(node.operand)]);
    else if (/^(?:Test|Arithmetic)Command$/.test(node.type)) this.isCertain = false;
  }

  private visitCommand({ name, prefix, args, redirects }: Bash.Command): void {
    this.hasGuess = false;
    const words = [name ?? [], args]
      .flat()
      .flatMap((it) => (it.type === 'Word' ? this.fieldsOf(it) : []));
    // An assignment in front of a program does not apply to its arguments, or to later commands.
    const isLasting = name === undefined || words.some((it) => SHELL.test(it));
    const values = [...prefix, ...args].flatMap((it) => {
      if (it.type !== 'Assignment') return [];
      const value = this.assignedValues(it);
      if (isLasting || args.includes(it)) this.assign(it.name, value);
      return it.value.type === 'Word' && !it.append ? value : it.text;
    });
    this.call(words, redirects, values);
  }

  private assign(name: string, values: Words): void {
    const kept = this.branchDepth > 0 && !this.isCertain ? (this.variables.get(name) ?? []) : [];
    this.variables.set(name, [...new Set([...values, ...kept])].slice(0, VALUES_MAX));
  }

  private assignedValues({ name, value, append }: Bash.Assignment): Words {
    const earlier = append ? (this.variables.get(name) ?? []) : [];
    if (value.type === 'Word') {
      const ends = this.valuesOf(value, true);
      return append ? concatenations(earlier.length > 0 ? earlier : [`$${name}`], ends) : ends;
    }
    this.isCertain = false;
    const elements = value.elements.flatMap((it) => {
      const fields = this.fieldsOf(it);
      return fields.length === 0 && /["']/.test(it.text) ? '' : fields;
    });
    const joined = [...earlier, ...elements].join('\0');
    return [joined.length > VALUE_CHARS_MAX ? '$_' : joined];
  }

  private inSubshell(read: () => void): void {
    const { directory, variables } = this;
    this.variables = new Map(variables);
    read();
    this.directory = directory;
    this.variables = variables;
  }

  private documentOf(redirect: Bash.Redirection): string {
    if (redirect.type === 'HereDoc') return redirect.body.text;
    return redirect.type === 'HereString' ? (redirect.target?.value ?? '') : '';
  }

  private fieldsOf(word: Bash.Word): Words {
    return this.valuesOf(word, false).flatMap((it) => it.split('\0').filter(Boolean));
  }

  /** Returns each value that a word or a part of one can have. NUL marks where the shell would split it. */
  private valuesOf(node: Bash.Word | Bash.WordPart, isQuoted: boolean): Words {
    const values = this.unmarkedValuesOf(node, isQuoted);
    if (node.type.includes('Quoted') && values.some((it) => /[*?]/.test(it))) this.hasGuess = true;
    if (isQuoted || !/^(?:Simple|Parameter)Expansion$/.test(node.type)) return values;
    return values.map((it) => it.replace(/\s/g, '\0'));
  }

  /** An index can select any element if it is computed, or if an element may expand to several or to none. */
  private lookUp(name: string, index: string = '0'): Words | undefined {
    return this.variables.get(name)?.flatMap((value) => {
      if (index === '@') return value;
      const elements = value.split('\0');
      if (index === '*') return elements.join(' ');
      if (!/^-?\d+$/.test(index) || /[$*?{]/.test(value)) return elements;
      return elements.at(Number(index)) ?? elements;
    });
  }

  private unmarkedValuesOf(node: Bash.Word | Bash.WordPart, isQuoted: boolean): Words {
    if (/^(?:\$\(pwd\)|`pwd`|\$PWD|\$\{PWD\})$/.test(node.text)) return [this.directory];
    if (node.type === 'SimpleExpansion') return this.lookUp(node.text.slice(1)) ?? [node.text];
    if (node.type === 'ParameterExpansion') {
      const { parameter, prefix, index, operation } = node;
      const hasDefault = operation?.type === 'Default' && /[-=]/.test(operation.operator);
      if (prefix !== undefined || (operation !== undefined && !hasDefault)) return ['$_'];
      const values = this.lookUp(parameter, index?.text);
      if (!hasDefault || values?.some(Boolean)) return values ?? [node.text];
      // The image may set the variable.
      this.hasGuess = true;
      return this.valuesOf(operation.operand, true);
    }
    if (node.type === 'BraceExpansion') return [node.text];
    if ((node.type !== 'Word' && node.type !== 'DoubleQuoted') || node.parts === undefined) {
      if (node.text.includes('\\*')) this.hasGuess = true;
      return 'value' in node ? [node.value] : ['$_'];
    }
    let values: Words = [''];
    for (const part of node.parts) {
      const ends = this.valuesOf(part, isQuoted || node.type === 'DoubleQuoted');
      values = concatenations(values, ends);
    }
    return values;
  }
}
