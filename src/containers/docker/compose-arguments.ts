/**
 * Reads as much of a `docker compose` command line as Odradek needs: the project, and the services that the command
 * changes. Compose itself validates the rest. `commander` does not fit, because it cannot pass unknown options on in order.
 */
import { parseArgs } from 'node:util';
import { UserError } from '../../base/user-error.ts';
import type { ComposeProject } from '../compose/file/project.ts';
import { entriesOf as listOf } from '../image/container-listeners.ts';

type Words = readonly string[];

export type ComposeArguments = {
  /** The values of each option before the command, by its long name. A flag has the value `true`. */
  readonly options: ReadonlyMap<string, Words>;
  /** The global options that Compose receives. Odradek's own options and the file options are left out. */
  readonly passed: Words;
  /** Empty if there is none. */
  readonly command: string;
  /** The command and the words after it, as the user typed them. */
  readonly typed: Words;
  /** The words after the command, without the option that sets `pullPolicy`. */
  readonly rest: Words;
  /** The options after the command. */
  readonly commandOptions: ReadonlyMap<string, Words>;
  /** The services that the command names. Null if an unknown option makes that uncertain. */
  readonly services: Words | null;
  /** `--pull` would also apply to Odradek's local image, so the generated file sets it for the other services. */
  readonly pullPolicy: string | undefined;
};

type Token = NonNullable<ReturnType<typeof parseArgs>['tokens']>[number];

/** Each entry is `[SHORT,]LONG`, followed by `=` if the option takes a value. */
const OWN_OPTIONS = 'image= keep= replace= short-waits';
const FILE_OPTIONS = 'f,file= env-file= p,project-name=';
const GLOBAL_OPTIONS = `${OWN_OPTIONS} ${FILE_OPTIONS} profile= project-directory= ansi= no-ansi progress= parallel=
  all-resources compatibility dry-run verbose h,help v,version`;
const CREATE_OPTIONS = `build no-build force-recreate no-recreate pull= quiet-build quiet-pull remove-orphans scale= y,yes`;
const COMMAND_OPTIONS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    up: `${CREATE_OPTIONS} d,detach abort-on-container-exit abort-on-container-failure always-recreate-deps attach=
      attach-dependencies exit-code-from= menu no-attach= no-color no-deps no-log-prefix no-start V,renew-anon-volumes
      t,timeout= timestamps wait wait-timeout= w,watch`,
    create: CREATE_OPTIONS,
    run: `build cap-add= cap-drop= d,detach entrypoint= e,env= env-from-file= i,interactive l,label= name= no-deps T,no-tty
      no-TTY t,tty p,publish= pull= q,quiet quiet-build quiet-pull remove-orphans rm P,service-ports use-aliases u,user=
      v,volume= w,workdir=`,
    down: 'remove-orphans rmi= t,timeout= v,volumes volume',
    rm: 'a,all f,force s,stop v,volumes',
    wait: 'down-project',
    exec: 'd,detach e,env= index= i,interactive T,no-tty no-TTY privileged t,tty u,user= w,workdir=',
    cp: 'all a,archive L,follow-link index=',
    start: 'wait wait-timeout=',
    restart: 'no-deps t,timeout=',
    scale: 'no-deps',
    pull: 'policy= ignore-buildable ignore-pull-failures include-deps q,quiet',
  }),
);

export function parseComposeArguments(words: Words): ComposeArguments {
  const before = untilPositional(tokensOf(words, GLOBAL_OPTIONS));
  const at = before.positional?.index ?? words.length;
  const unknown = findUnknown(before.tokens, GLOBAL_OPTIONS);
  // It could select another daemon or project than the one whose containers Odradek inspects.
  if (unknown !== undefined)
    throw new UserError(`unknown option ${unknown}: odradek compose --help lists the options`);
  const valued = entriesOf(GLOBAL_OPTIONS).filter(({ type }) => type === 'string');
  for (const it of before.tokens)
    if (
      it.kind === 'option' &&
      it.value === undefined &&
      valued.some(({ name }) => name === it.name)
    )
      throw new UserError(`${it.rawName} needs a value`);
  const options = valuesOf(before.tokens);
  const withheld = entriesOf(`${OWN_OPTIONS} ${FILE_OPTIONS}`).map(({ name }) => name);
  const passed = [...options].flatMap(([name, values]) =>
    withheld.includes(name) ? [] : values.map((it) => `--${name}=${it}`),
  );
  const typed = words.slice(at);
  return { options, passed, typed, ...parseCommand(typed[0] ?? '', typed.slice(1)) };
}

export function keptServices({ options }: ComposeArguments, project: ComposeProject): Words {
  return options.get('keep') ?? listOf(project.variable('ODRADEK_KEEP'));
}

/** Returns Odradek's own options, except `--keep`. */
export function ownOptions({ options }: ComposeArguments): string[] {
  return entriesOf(OWN_OPTIONS).flatMap(({ name }) =>
    name === 'keep' ? [] : (options.get(name) ?? []).map((it) => `--${name}=${it}`),
  );
}

/** Returns the services that the command names, without the counts of `scale`. Null if that is uncertain. */
export function namedServices({ services }: ComposeArguments): Words | null {
  return services?.map((it) => it.split('=')[0]!) ?? null;
}

export function createsContainers({ command }: ComposeArguments): boolean {
  return /^(?:up|create|run|scale|watch)$/.test(command);
}

export function startsContainers({ command }: ComposeArguments): boolean {
  return /^(?:up|run|start|restart|scale|watch)$/.test(command);
}

/**
 * Returns whether the command recreates a service only if its definition has changed, and then hands on none of its anonymous
 * volumes. That is so in `run` and `scale`, and for the dependencies in `up --renew-anon-volumes SERVICE`.
 */
export function dropsAnonymousVolumes(args: ComposeArguments, service: string): boolean {
  if (/^(?:run|scale)$/.test(args.command)) return true;
  return (
    hasFlag(args.commandOptions, 'renew-anon-volumes') &&
    !isRecreatedWith('renew-anon-volumes', args, service)
  );
}

/** Returns whether the command certainly recreates a service, by a flag that applies to the services that the command names. */
export function isRecreatedWith(
  flag: 'force-recreate' | 'renew-anon-volumes',
  { services, commandOptions }: ComposeArguments,
  service: string,
): boolean {
  if (services === null) return false;
  if (services.length === 0 || services.includes(service)) return hasFlag(commandOptions, flag);
  const isGiven = flag === 'force-recreate' || hasFlag(commandOptions, flag);
  return isGiven && hasFlag(commandOptions, 'always-recreate-deps');
}

/** Returns the number of containers that the command sets for each service. */
export function scalesOf({ command, rest, commandOptions }: ComposeArguments): Map<string, number> {
  const texts = command === 'scale' ? rest : (commandOptions.get('scale') ?? []);
  return new Map(texts.map((it) => it.split('=')).map(([name, count]) => [name!, Number(count)]));
}

export function deletesVolumes({ command, commandOptions }: ComposeArguments): boolean {
  return (
    /^(?:down|rm)$/.test(command) && ['volumes', 'volume'].some((it) => hasFlag(commandOptions, it))
  );
}

/** Returns whether a flag is given, and not turned off as in `--volumes=false`. */
export function hasFlag(options: ReadonlyMap<string, Words>, name: string): boolean {
  return /^(?:1|t|true)$/i.test(options.get(name)?.at(-1) ?? '');
}

function parseCommand(
  command: string,
  words: Words,
): Omit<ComposeArguments, 'options' | 'passed' | 'typed'> {
  const known = `${COMMAND_OPTIONS.get(command) ?? ''} dry-run help`;
  const all = tokensOf(words, known);
  // The words after the service of `run` and `exec` belong to the container's command.
  const own = untilPositional(all);
  const tokens = /^(?:run|exec)$/.test(command)
    ? [...own.tokens, own.positional ?? []].flat()
    : all;
  const misplaced = tokens.find(
    (it) => it.kind === 'option' && entriesOf(OWN_OPTIONS).some(({ name }) => name === it.name),
  );
  if (misplaced?.kind === 'option')
    throw new UserError(`${misplaced.rawName} must come before ${command}`);
  const pulls = tokens.flatMap((it) =>
    it.kind === 'option' && /^(?:pull|policy)$/.test(it.name) && known.includes(`${it.name}=`)
      ? /^(?:always|missing|never|build)$/.test(it.value ?? '')
        ? it
        : []
      : [],
  );
  const removed = pulls.flatMap((it) => (it.inlineValue ? it.index : [it.index, it.index + 1]));
  const positionals = tokens.flatMap((it) => (it.kind === 'positional' ? it.value : []));
  return {
    command,
    rest: words.filter((_, at) => !removed.includes(at)),
    commandOptions: valuesOf(tokens),
    services: findUnknown(tokens, known) === undefined ? positionals : null,
    pullPolicy: pulls.at(-1)?.value,
  };
}

function entriesOf(table: string): { name: string; short?: string; type: 'string' | 'boolean' }[] {
  return [...table.matchAll(/(?:(\w),)?([\w-]+)(=?)/g)].map(([, short, name, takesValue]) => ({
    name: name!,
    type: takesValue ? 'string' : 'boolean',
    ...(short && { short }),
  }));
}

function tokensOf(words: Words, table: string): Token[] {
  const options = Object.fromEntries(entriesOf(table).map(({ name, ...it }) => [name, it]));
  return parseArgs({ args: [...words], options, strict: false, tokens: true }).tokens;
}

function untilPositional(all: readonly Token[]): {
  tokens: Token[];
  positional: Token | undefined;
} {
  const at = all.findIndex(({ kind }) => kind === 'positional');
  return { tokens: at < 0 ? [...all] : all.slice(0, at), positional: all[at] };
}

function findUnknown(tokens: readonly Token[], table: string): string | undefined {
  const names = entriesOf(table).map(({ name }) => name);
  return tokens.flatMap((it) =>
    it.kind === 'option' && !names.includes(it.name) ? it.rawName : [],
  )[0];
}

function valuesOf(tokens: readonly Token[]): Map<string, Words> {
  const values = new Map<string, Words>();
  for (const it of tokens) {
    if (it.kind !== 'option') continue;
    // Compose also accepts `-f=FILE`.
    const value = it.rawName.startsWith('--') ? it.value : it.value?.replace(/^=/, '');
    values.set(it.name, [...(values.get(it.name) ?? []), value ?? 'true']);
  }
  return values;
}
