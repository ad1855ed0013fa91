/** What `openssl` and `keytool` share: options with one dash, the container's files, and the parts of a new certificate. */

import { generateKeyPair, type KeyObject, X509Certificate } from 'node:crypto';
import { promisify } from 'node:util';
import { DerError } from '../../../base/der/der.ts';
import { decodeUtf8OrLatin1 } from '../../../base/text/decode-text.ts';
import { UserError } from '../../../base/user-error.ts';
import { RefusalError } from '../../../interpreter/errors.ts';
import { openOutput } from '../../../interpreter/files.ts';
import { readFile, unsupported } from '../../../interpreter/process.ts';
import { wallMs } from '../../../platform/real-time.ts';
import { KeyStoreError } from '../../../platform/tls/key-entries.ts';
import { certificatesOf } from '../../../platform/tls/pem.ts';
import {
  type Extension,
  readRequest,
  type Subject,
  type Terms,
} from '../../../platform/tls/x509.ts';
import {
  alternativeNames,
  basicConstraints,
  extendedKeyUsage,
  keyUsage,
  type Pair,
} from '../../../platform/tls/x509-fields.ts';
import type { Process } from '../process.ts';

/** The options are separated by spaces. A trailing `=` marks one that takes a value, and `OPERAND` admits one operand. */
export type Subcommand = readonly [
  options: string,
  run: (command: Command) => void | Promise<void>,
];

const DAY_MS = 86_400_000;
const CURVE = /^(?:P-|secp|prime)?(256|384|521)(?:[rv]1)?$/;
const RSA_BITS_MIN = 1024;
const RSA_BITS_MAX = 8192;

export async function runSubcommand(
  name: string,
  subcommand: Subcommand | undefined,
  args: readonly string[],
  process: Process,
): Promise<number> {
  if (subcommand === undefined) throw unsupported(name.trim());
  const [options, run] = subcommand;
  try {
    await run(new Command(name, options.split(' '), args, process));
    return 0;
  } catch (error) {
    if (error instanceof KeyStoreError)
      throw new UserError(`${name}: cannot read a file: ${error.message}`);
    // The real program may accept this input.
    if (error instanceof DerError)
      throw new RefusalError(`Odradek's \`${name}\` rejects its input (${error.message})`);
    throw error;
  }
}

export class Command {
  readonly process: Process;
  private readonly name: string;
  private readonly given: Pair[] = [];

  constructor(name: string, known: readonly string[], args: readonly string[], process: Process) {
    this.name = name;
    this.process = process;
    for (let at = 0; at < args.length; at++) {
      const word = args[at]!;
      const [, option, attached] = /^--?([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
      if (option === undefined) {
        // The message omits the word, which may be a part of a password.
        if (!known.includes('OPERAND') || this.has('OPERAND'))
          throw this.refuse('with an extra argument');
        this.given.push(['OPERAND', word]);
      } else if (known.includes(`${option}=`)) {
        const value = attached ?? args[++at];
        if (value === undefined) throw this.fail(`${word} needs a value`);
        this.given.push([option, value]);
      } else if (known.includes(option) && attached === undefined) this.given.push([option, '']);
      else throw this.refuse(`-${option}`);
    }
  }

  has(...options: string[]): boolean {
    return this.given.some(([it]) => options.includes(it));
  }

  all(option: string): string[] {
    return this.given.flatMap(([it, value]) => (it === option ? [value] : []));
  }

  get(option: string): string | undefined {
    return this.all(option).at(-1);
  }

  /** Returns an option for which the real program would prompt, or would use a file of its image. */
  require(option: string): string {
    if (!this.has(option)) throw this.refuse(`without -${option}`);
    return this.get(option)!;
  }

  /** Reads the file that an option names, or else the standard input. */
  read(option: string): Buffer {
    return readFile(this.get(option) ?? '-', this.process);
  }

  write(option: string, content: Buffer | string): void {
    const path = this.get(option) ?? '-';
    (path === '-' ? this.process.out : openOutput(path, false, this.process))(content);
  }

  readCertificates(option: string): Buffer[] {
    const bytes = this.read(option);
    const text = decodeUtf8OrLatin1(bytes);
    if (text.includes('-BEGIN ')) return certificatesOf(text);
    try {
      return [new X509Certificate(bytes).raw];
    } catch {
      throw this.fail(`-${option} is not an X.509 certificate`);
    }
  }

  readRequest(option: string): Subject {
    const [, body] =
      /CERTIFICATE REQUEST-+([^-]+)-+END/.exec(decodeUtf8OrLatin1(this.read(option))) ?? [];
    if (body === undefined) throw this.fail(`-${option} is not a certificate request`);
    return readRequest(Buffer.from(body, 'base64'));
  }

  validity(option: string, defaultDays: number): Terms {
    const days = this.get(option) ?? String(defaultDays);
    if (!/^(?:-1|\d{1,6})$/.test(days)) throw this.refuse(`-${option} ${days}`);
    const startMs = wallMs();
    return { startMs, endMs: startMs + Number(days) * DAY_MS };
  }

  /** `size` is a number of bits, or the name of a curve. */
  async newKey(algorithm: string, size: string | undefined): Promise<KeyObject> {
    const generate = promisify(generateKeyPair);
    const [, curve] = CURVE.exec(size ?? '256') ?? [];
    if (/^ec$/i.test(algorithm) && curve !== undefined)
      return (await generate('ec', { namedCurve: `P-${curve}` })).privateKey;
    const modulusLength = Number(size ?? 2048);
    if (/^rsa$/i.test(algorithm) && modulusLength >= RSA_BITS_MIN && modulusLength <= RSA_BITS_MAX)
      return (await generate('rsa', { modulusLength })).privateKey;
    throw this.refuse(`with the key type ${algorithm} ${size ?? ''}`.trim());
  }

  /** `name` is that of either program. */
  extension(name: string, items: readonly string[], isCritical: boolean): Extension {
    if (/^(?:san|subjectAlt(?:ernative)?Name)$/i.test(name))
      return alternativeNames(
        items.map((it) => splitPair(it, ':')),
        isCritical,
      );
    if (/^(?:ku|keyUsage)$/i.test(name)) return keyUsage(items, isCritical);
    if (/^(?:eku|extendedKeyUsage)$/i.test(name)) return extendedKeyUsage(items, isCritical);
    const text = `${name}=${items.join()}`;
    const match =
      /^(?:bc|basicConstraints)=(?:ca:(?:true|(false)),?)?(?:(?:pathlen:)?(\d+))?$/i.exec(text);
    if (match === null) throw this.refuse(`with ${text}`);
    return basicConstraints(!match[1], isCritical, match[2] ? BigInt(match[2]) : undefined);
  }

  /** Returns the error for a command that the real program would reject too. */
  fail(reason: string): UserError {
    return new UserError(`${this.name}: ${reason}`);
  }

  refuse(what: string): RefusalError {
    return unsupported(`${this.name} ${what}`);
  }
}

export function splitPair(text: string, separator: string): Pair {
  const [key = '', ...rest] = text.split(separator);
  return [key.trim(), rest.join(separator).trim()];
}
