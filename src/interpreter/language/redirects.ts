/** Applies a command's redirections to the file descriptors of its shell. */
import type * as Bash from 'unbash';
import { UserError } from '../../base/user-error.ts';
import { openInput, openOutput } from '../files.ts';
import { inputOf, unsupported } from '../process.ts';
import { refreshed, type Stream } from './shell-state.ts';
import { expandDocument, expandFields, expandText, type Scope } from './words.ts';

/** A probe may write a line break to a port. Nothing is sent or received. */
const PROBE: Stream = {
  read: refuseData,
  write: (data) => {
    if (data.toString().trim() !== '') throw unsupported('> /dev/tcp');
  },
};

/** A connection that is only read. `cat` can wait on it. */
const SILENT_PROBE: Stream = {
  ...PROBE,
  read: Object.assign(() => refuseData(), { isConnection: true }),
};

function refuseData(): never {
  throw unsupported('< /dev/tcp');
}

/** Adds the streams that it replaces to `saved`. Throws a `UserError` if a file cannot be opened. */
export async function redirect(
  node: Bash.Redirection,
  scope: Scope,
  saved: Map<number, Stream | undefined>,
): Promise<void> {
  const { operator, descriptor } = node;
  const { streams } = scope.shell;
  scope.startup?.onStep({ kind: 'syntax', node });
  if (descriptor?.type === 'FileDescriptorVariable')
    throw unsupported(`{${descriptor.name}}${operator}`);
  const target = node.type === 'Redirect' ? await expandTarget(node, scope) : '';
  const isCopy = operator.endsWith('&') && /^(?:\d+|-)$/.test(target);
  if (operator.endsWith('&') && !isCopy && (descriptor || operator === '<&' || /^\d/.test(target)))
    throw unsupported(operator + target);
  const stream = isCopy ? findStream(operator, target, scope) : await open(node, target, scope);
  const isBoth = operator.includes('&') && !isCopy;
  for (const number of isBoth ? [1, 2] : [descriptor?.value ?? Number(!operator.startsWith('<'))]) {
    if (!saved.has(number)) saved.set(number, streams.get(number));
    streams.set(number, stream);
  }
}

async function expandTarget({ target }: Bash.Redirect, scope: Scope): Promise<string> {
  const fields = await expandFields(target === undefined ? [] : [target], scope);
  if (fields.length !== 1) throw new UserError(`${target?.text}: ambiguous redirect`);
  return fields[0]!;
}

/** A shell passes only the three standard streams to its programs, so a descriptor that is missing here may be open in Bash. */
function findStream(operator: string, target: string, { shell }: Scope): Stream {
  const stream = target === '-' ? {} : shell.streams.get(Number(target));
  if (stream === undefined) throw unsupported(operator + target);
  if (target !== '-' && !stream.read && !stream.write)
    throw new UserError(`${target}: Bad file descriptor`);
  return stream;
}

async function open(node: Bash.Redirection, target: string, scope: Scope): Promise<Stream> {
  if (node.type === 'HereDoc') return { read: inputOf(await documentOf(node, scope)) };
  if (node.type === 'HereString')
    return {
      read: inputOf(
        `${node.target ? await expandText(node.target, { ...scope, isAssigned: true }) : ''}\n`,
      ),
    };
  const { operator } = node;
  const process = refreshed(scope);
  const [, host, port = ''] = /^\/dev\/tcp\/(.+)\/(\d+)$/.exec(target) ?? [];
  if (host !== undefined) {
    if (process.machine.system.isListening(host, port))
      return operator === '<' ? SILENT_PROBE : PROBE;
    throw new UserError(`${target}: Connection refused`);
  }
  if (operator === '<>' || /^\/dev\/(?:udp\/|fd\/[3-9]$)/.test(target))
    throw unsupported(operator + target);
  if (operator === '<') return { read: openInput(target, process) };
  return { write: openOutput(target, operator.endsWith('>>'), process) };
}

function documentOf(
  { operator, delimiter, body }: Bash.HereDoc,
  scope: Scope,
): string | Promise<string> {
  const isQuoted = delimiter?.quoted === true;
  const joined = isQuoted
    ? body.text
    : body.text.replace(/\\./gs, (it) => (it === '\\\n' ? '' : it));
  const lines = operator === '<<-' ? joined.replace(/(?<=^|\n)\t+/g, '') : joined;
  const text = lines === '' || lines.endsWith('\n') ? lines : `${lines}\n`;
  return isQuoted ? text : expandDocument(text, scope);
}
