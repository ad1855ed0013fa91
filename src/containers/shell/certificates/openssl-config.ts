/** The files of `openssl req -config` and `openssl x509 -extfile`, without variables and includes. */
import { DerWriterTag, encodeDer } from '../../../base/der/der-writer.ts';
import { decodeUtf8OrLatin1 } from '../../../base/text/decode-text.ts';
import type { Extension } from '../../../platform/tls/x509.ts';
import type { Pair } from '../../../platform/tls/x509-fields.ts';
import { type Command, splitPair } from './command.ts';

export const UNNAMED_SECTION = 'default';
/** The parts of OpenSSL's own `openssl.cnf` that scripts rely on. */
const STANDARD_CONFIG = `
  [req]
  x509_extensions = v3_ca
  [v3_ca]
  basicConstraints = critical, CA:true
  [v3_req]
  basicConstraints = CA:false
  keyUsage = nonRepudiation, digitalSignature, keyEncipherment`;
/** Every certificate gets both key identifiers, as in OpenSSL 3.2 and later. */
const KEY_IDENTIFIER = /^(?:subjectKeyIdentifier=hash$|authorityKeyIdentifier=keyid)/;
const NETSCAPE_COMMENT = '2.16.840.1.113730.1.13';

export class OpensslConfig {
  readonly sections: Map<string, Map<string, string>> = new Map();
  private readonly command: Command;

  constructor(command: Command, option: string) {
    this.command = command;
    const text = command.has(option) ? decodeUtf8OrLatin1(command.read(option)) : STANDARD_CONFIG;
    let section = new Map<string, string>();
    this.sections.set(UNNAMED_SECTION, section);
    for (const raw of text.split('\n')) {
      const line = raw.replace(/"([^"]*)"|#.*/g, '$1').trim();
      const [, name] = /^\[\s*(\S+?)\s*\]$/.exec(line) ?? [];
      if (name !== undefined) {
        section = this.sections.get(name) ?? new Map();
        this.sections.set(name, section);
      } else if (/^\w.*=/.test(line)) section.set(...splitPair(line, '='));
      else if (line !== '') throw command.refuse(`-${option} with ${line}`);
    }
  }

  section(name: string): Pair[] {
    const section = this.sections.get(name);
    if (section === undefined) throw this.command.fail(`the config has no section ${name}`);
    for (const [key, value] of section)
      if (/[$\\']/.test(value)) throw this.command.refuse(`with a variable or an escape in ${key}`);
    return [...section];
  }

  extensions(pairs: readonly Pair[]): Extension[] {
    return pairs.flatMap(([name, text]) => {
      if (KEY_IDENTIFIER.test(`${name}=${text}`)) return [];
      if (name === 'nsComment')
        return {
          id: NETSCAPE_COMMENT,
          isCritical: false,
          value: encodeDer(DerWriterTag.IA5_STRING, Buffer.from(text)),
        };
      const words = text.split(',').map((it) => it.trim());
      const isCritical = words[0] === 'critical';
      const items = words
        .slice(Number(isCritical))
        .flatMap((it) =>
          it.startsWith('@') ? this.section(it.slice(1)).map((pair) => pair.join(':')) : it,
        );
      // A keyword may have a suffix that makes it unique, as in `DNS.1`.
      return this.command.extension(
        name,
        items.map((it) => it.replace(/^(\w+)\.\w+:/, '$1:')),
        isCritical,
      );
    });
  }
}
