// A client program that runs commands concurrently. A command is a line of URL-encoded words: a number, a name and
// arguments. Its response is `reply NUMBER ok|failed TEXT`.
import { Program } from '../../support/process/program.js';

/** Longer than any timeout of the tools' clients. The longest is `delivery.timeout.ms`, two minutes. */
const REPLY_TIMEOUT_MS = 150_000;

export const decodeWord = (word) => decodeURIComponent(word.replaceAll('+', ' '));

export class CommandProgram {
  /** `handlers` maps the first word of an output line to the function that receives its words. */
  constructor(name, command, handlers) {
    this.replies = new Map();
    this.count = 0;
    this.program = new Program(name, command, {}, (words) => {
      if (words[0] === 'reply') this.onReply(words);
      else if (Object.hasOwn(handlers, words[0])) handlers[words[0]](words);
      else return false;
      return true;
    });
    this.program.ended.then(() => {
      for (const { reject } of this.replies.values()) reject(new Error(this.endText()));
    });
  }

  onReply([, number, how, text = '']) {
    const answer = decodeWord(text);
    const { resolve, reject } = this.replies.get(number);
    this.replies.delete(number);
    if (how === 'ok') resolve(answer);
    else reject(new Error(answer));
  }

  async run(...words) {
    if (!this.program.isRunning) throw new Error(this.endText());
    this.count += 1;
    const number = String(this.count);
    const reply = new Promise((resolve, reject) => {
      this.replies.set(number, { resolve, reject });
      this.program.command([number, ...words].map((word) => encodeURIComponent(word)).join(' '));
    });
    const timer = setTimeout(() => {
      const text = `nothing came of '${words.join(' ')}' in ${REPLY_TIMEOUT_MS} ms`;
      this.replies.get(number).reject(new Error(text));
    }, REPLY_TIMEOUT_MS);
    return reply.finally(() => clearTimeout(timer));
  }

  endText() {
    return `${this.program.name} has ended: ${this.program.said.slice(-5).join(' ')}`;
  }

  stop() {
    return this.program.kill();
  }
}
