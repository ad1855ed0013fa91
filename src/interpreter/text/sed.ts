/** GNU `sed`, for one input. */
import { resolve } from 'node:path/posix';
import { RefusalError } from '../errors.ts';
import { type Decoder, decoderFor, encode, isMultibyte } from './charset.ts';
import { type Match, type Pattern, Search } from './patterns.ts';
import { type Address, type Command, parseScript, type Substitution } from './sed-script.ts';
import { bytesOf, type Call, linesOf, type Work } from './tool.ts';

/** A line on its way through the commands. */
type Cycle = { text: string; readonly number: number; readonly isLast: boolean };

const EXIT_CODE_MISSING_FILE = 2;
const LINE_CHARS_MAX = 16 * 2 ** 20;

export function* sed(call: Call): Work<number> {
  const options = call.options('Ee:i::nr', 2);
  const operands = [...options.operands];
  const parts = options.has('e') ? options.all('e') : [operands.shift() ?? call.refuse()];
  const [path = '-', other] = operands;
  const suffix = options.all('i').at(-1);
  const { machine, directory, environment } = call.process;
  const isNeedless = (it: string): boolean =>
    !machine.files.has(it) && machine.system.isNeedlessEdit(it, parts.join('\n'));
  if (suffix === '' && operands.length > 0 && operands.every(isNeedless)) return 0;
  const isEditable = !/^(?:-$|\/dev\/)/.test(path) && !/[*/]/.test(suffix ?? '');
  if (other !== undefined || (suffix !== undefined && !isEditable)) call.refuse();
  const decode = decoderFor(environment);
  const commands = parseScript(
    parts.map((it) => decode(bytesOf(it))),
    {
      kind: options.has('E') || options.has('r') ? 'extended' : 'basic',
      isMultibyte: isMultibyte(decode),
    },
  );
  const data = call.read(path, EXIT_CODE_MISSING_FILE);
  const editor = new Editor(commands, options.has('n'), decode);
  if (suffix === undefined) call.stopReading(path, data, yield* editor.run(data, call), true);
  else {
    const target = resolve(directory, path);
    if (suffix !== '') {
      machine.files.write(target + suffix, data);
      machine.files.setMode(target + suffix, machine.files.modeOf(target));
    }
    machine.files.write(target, Buffer.alloc(0));
    const output = call.writingTo((chunk) => machine.files.append(target, Buffer.from(chunk)));
    yield* editor.run(data, output);
    output.flush();
  }
  return 0;
}

class Editor {
  private readonly commands: readonly Command[];
  private readonly isQuiet: boolean;
  private readonly decode: Decoder;
  private readonly ranges: Map<Command, 'open' | 'closed'> = new Map();

  constructor(commands: readonly Command[], isQuiet: boolean, decode: Decoder) {
    this.commands = commands;
    this.isQuiet = isQuiet;
    this.decode = decode;
  }

  /** Returns the position up to which it has read. */
  *run(data: Buffer, output: Call): Work<number> {
    let number = 0;
    for (const { bytes, ending, end, isLast } of linesOf(data)) {
      const cycle = { text: this.decode(bytes), number: ++number, isLast };
      // A line without a line break gets one only if more output follows.
      let owed = '';
      const print = (): void => {
        output.write(owed + encode(cycle.text) + ending);
        owed = ending ? '' : '\n';
      };
      const exit = yield* this.edit(cycle, print);
      if (exit !== 'd' && !this.isQuiet) print();
      if (exit !== 'q') continue;
      output.write(owed);
      return end;
    }
    return data.length;
  }

  /** Runs the commands, and returns the one that has ended the cycle early. */
  private *edit(cycle: Cycle, print: () => void): Work<'d' | 'q' | null> {
    yield;
    for (const command of this.commands) {
      const { action, isNegated } = command;
      if ((yield* this.selects(command, cycle)) === isNegated) continue;
      if (action.name === 'd' || action.name === 'q') return action.name;
      if (action.name !== 's' || ((yield* substitute(action, cycle)) && action.prints)) print();
      yield;
    }
    return null;
  }

  /** An earlier `d` can hide a line from a command, so a range compares line numbers by their order. */
  private *selects(command: Command, cycle: Cycle): Work<boolean> {
    const { first, last } = command;
    if (first === null) return true;
    if (last === null) return yield* matches(first, cycle);
    const state = this.ranges.get(command);
    if (state !== 'open') {
      const starts =
        typeof first === 'number'
          ? state === undefined && cycle.number >= first
          : yield* matches(first, cycle);
      if (!starts) return false;
    }
    if (typeof last !== 'number') {
      const ends = (state === 'open' || last === '$') && (yield* matches(last, cycle));
      this.ranges.set(command, ends ? 'closed' : 'open');
      return true;
    }
    this.ranges.set(command, cycle.number >= last ? 'closed' : 'open');
    return cycle.number <= last || (state !== 'open' && (yield* matches(first, cycle)));
  }
}

function* matches(address: Address, { text, number, isLast }: Cycle): Work<boolean> {
  if (address === '$') return isLast;
  if (typeof address === 'number') return address === number;
  return (yield* address.library.test(text)) && (yield* address.automaton.test(text));
}

/** After an empty match, GNU's program advances by one byte, and may find the next match inside a character. */
function* splitsCharacter(pattern: Pattern, { start, end }: Match, text: string): Work<boolean> {
  const isBeforeWide = end === start && /^[^\p{ASCII}\p{Cs}]/u.test(text.slice(end, end + 2));
  return isBeforeWide && (yield* pattern.matchesInsideCharacters());
}

/** Returns whether it has replaced anything. */
function* substitute(action: Substitution, cycle: Cycle): Work<boolean> {
  const { expression, replacement, occurrence, isGlobal } = action;
  const { library, automaton } = expression;
  const search = new Search(library, cycle.text);
  let [result, copiedEnd, previousEnd, count] = ['', 0, -1, 0];
  while (isGlobal || count < occurrence) {
    const match = yield* search.next();
    if (match === null || (previousEnd < 0 && !(yield* automaton.test(cycle.text)))) break;
    const goesOn = isGlobal || count + 1 < occurrence;
    const isVisible = replacement.length > 0 || occurrence > 1;
    if (goesOn && isVisible && (yield* splitsCharacter(library, match, cycle.text)))
      throw new RefusalError('its `sed` replaces empty matches between the bytes of a character');
    // An empty match right after another match does not count.
    if (match.end === previousEnd) continue;
    previousEnd = match.end;
    if (++count < occurrence) continue;
    result += cycle.text.slice(copiedEnd, match.start);
    for (const part of replacement) {
      result += typeof part === 'number' ? match.groups[part] : part;
      if (result.length > LINE_CHARS_MAX)
        throw new RefusalError('its `sed` builds too long a line');
    }
    copiedEnd = match.end;
  }
  cycle.text = result + cycle.text.slice(copiedEnd);
  return count >= occurrence;
}
