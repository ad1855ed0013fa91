/** The commands of `openssl` that generate and convert private keys. */

import { createPublicKey, type KeyObject, X509Certificate } from 'node:crypto';
import { decodeUtf8OrLatin1 } from '../../../base/text/decode-text.ts';
import { readKeyStore } from '../../../platform/tls/key-store.ts';
import { pemOf, privateKeyOf } from '../../../platform/tls/pem.ts';
import { chainOf, writePkcs12 } from '../../../platform/tls/pkcs12.ts';
import { readTextFile } from '../text-file.ts';
import type { Command, Subcommand } from './command.ts';

const CIPHERS = 'aes128 aes192 aes256 aes-256-cbc des3';
const CONVERSION = 'in= out= passin= passout= inform= outform=';
const PKCS12 = 'in= out= passin= passout= password= nokeys nodes noenc';
const CONVERT_KEY: Subcommand = [
  `${CONVERSION} pubout traditional ${CIPHERS}`,
  (it) => writeKey(it, readKey(it, 'in')),
];

export const KEY_COMMANDS: Readonly<Record<string, Subcommand>> = {
  genrsa: [
    `out= passout= traditional ${CIPHERS} OPERAND`,
    async (it) => writeKey(it, await it.newKey('rsa', it.get('OPERAND'))),
  ],
  genpkey: [
    `out= outform= pass= algorithm= pkeyopt= quiet ${CIPHERS}`,
    async (it) => writeKey(it, await it.newKey(it.require('algorithm'), keySizeOf(it))),
  ],
  'ecparam -genkey': [
    'genkey name= noout out=',
    async (it) =>
      it.write(
        'out',
        (await it.newKey('ec', it.require('name'))).export({ type: 'sec1', format: 'pem' }),
      ),
  ],
  rsa: CONVERT_KEY,
  pkey: CONVERT_KEY,
  'pkcs8 -topk8': [
    `${CONVERSION} topk8 nocrypt`,
    (it) => writeKey(it, readKey(it, 'in'), it.has('nocrypt') ? undefined : 'aes256'),
  ],
  pkcs12: [`${PKCS12} nocerts clcerts cacerts legacy`, unpackStore],
  'pkcs12 -export': [`${PKCS12} export inkey= name= certfile= chain CAfile= caname=`, packStore],
};

export function keySizeOf(command: Command): string | undefined {
  return command
    .all('pkeyopt')
    .map((text) => {
      const [, size] = /^(?:rsa_keygen_bits|ec_paramgen_curve):(.+)/.exec(text) ?? [];
      if (size === undefined) throw command.refuse(`-pkeyopt ${text}`);
      return size;
    })
    .at(-1);
}

export function readKey(command: Command, option: string): KeyObject {
  if (isDer(command, 'inform')) throw command.refuse('-inform DER');
  const password = command.has('passin') ? passwordOf(command, 'passin') : null;
  return privateKeyOf(decodeUtf8OrLatin1(command.read(option)), password, '-passin');
}

/** Returns a key in PEM, which is encrypted unless the command or `isPlain` says otherwise. */
export function keyText(command: Command, key: KeyObject, isPlain: boolean = false): string {
  const encryption =
    isPlain || command.has('nodes', 'noenc')
      ? {}
      : { cipher: 'aes256', passphrase: passwordOf(command, 'passout') };
  return key.export({ type: 'pkcs8', format: 'pem', ...encryption }).toString();
}

export function isDer(command: Command, option: string): boolean {
  const form = command.get(option)?.toUpperCase() ?? 'PEM';
  if (form !== 'PEM' && form !== 'DER') throw command.refuse(`-${option} ${form}`);
  return form === 'DER';
}

function passwordOf(command: Command, option: string, synonym: string = option): string {
  const { process } = command;
  const [, source, text = ''] =
    /^(pass|env|file):(.*)/s.exec(command.get(synonym) ?? command.require(option)) ?? [];
  if (source === undefined) throw command.refuse(`-${option} without pass:, env: or file:`);
  if (source === 'file') return readTextFile(text, process).split(/\r?\n/)[0]!;
  const password = source === 'env' ? process.environment.get(text) : text;
  if (password === undefined) throw command.fail(`the variable ${text} is not set`);
  return password;
}

function writeKey(
  command: Command,
  key: KeyObject,
  cipher: string | undefined = CIPHERS.split(' ').find((it) => command.has(it)),
): void {
  // Node's types have one overload for each format.
  const format = (isDer(command, 'outform') ? 'der' : 'pem') as 'pem';
  const type = !command.has('traditional')
    ? 'pkcs8'
    : key.asymmetricKeyType === 'ec'
      ? 'sec1'
      : 'pkcs1';
  const encryption =
    cipher === undefined ? {} : { cipher, passphrase: passwordOf(command, 'passout', 'pass') };
  command.write(
    'out',
    command.has('pubout')
      ? createPublicKey(key).export({ type: 'spki', format })
      : key.export({ type, format, ...encryption }),
  );
}

function packStore(command: Command): void {
  // Java would not trust the certificates of such a store.
  if (command.has('nokeys')) throw command.refuse('-nokeys');
  const key = readKey(command, command.has('inkey') ? 'inkey' : 'in');
  const given = command.readCertificates('in');
  const own = given.find((it) => new X509Certificate(it).checkPrivateKey(key));
  if (own === undefined) throw command.fail('no certificate matches the private key');
  let chain = [own, ...given.filter((it) => it !== own)];
  if (command.has('chain')) {
    command.require('CAfile');
    chain = chainOf(own, [...given, ...command.readCertificates('CAfile')]);
    const root = new X509Certificate(chain.at(-1)!);
    if (!root.verify(root.publicKey)) throw command.fail('unable to get local issuer certificate');
  }
  if (command.has('certfile')) chain.push(...command.readCertificates('certfile'));
  const keys = [{ alias: command.get('name') ?? '', key, chain }];
  command.write(
    'out',
    writePkcs12({ keys, trusted: [] }, passwordOf(command, 'passout', 'password')),
  );
}

function unpackStore(command: Command): void {
  const bytes = command.read('in');
  if (bytes[0] !== 0x30) throw command.fail('-in is not a PKCS #12 file');
  const { keys, trusted } = readKeyStore(bytes, passwordOf(command, 'passin', 'password'), null);
  const own = keys.flatMap(({ chain }) => chain.slice(0, 1));
  const issuers = [
    ...keys.flatMap(({ chain }) => chain.slice(1)),
    ...trusted.map((it) => it.certificate),
  ];
  const certificates = [
    ...(command.has('nocerts', 'cacerts') ? [] : own),
    ...(command.has('nocerts', 'clcerts') ? [] : issuers),
  ];
  const texts = command.has('nokeys') ? [] : keys.map(({ key }) => keyText(command, key));
  command.write('out', [...certificates.map((it) => pemOf(it)), ...texts].join(''));
}
