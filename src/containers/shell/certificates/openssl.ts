/** The commands of `openssl` with which scripts make a CA and its certificates. They behave as in OpenSSL 3.2. */
import { createPublicKey, type KeyObject, randomBytes } from 'node:crypto';
import { resolve } from 'node:path/posix';
import { print } from '../../../interpreter/utilities.ts';
import { pemOf, pemSection } from '../../../platform/tls/pem.ts';
import {
  issueCertificate,
  issueRequest,
  newSerial,
  readSubject,
  type Signer,
  type Subject,
} from '../../../platform/tls/x509.ts';
import { encodeName, type Pair } from '../../../platform/tls/x509-fields.ts';
import type { Process } from '../process.ts';
import { type Command, runSubcommand, type Subcommand, splitPair } from './command.ts';
import { OpensslConfig, UNNAMED_SECTION } from './openssl-config.ts';
import { isDer, KEY_COMMANDS, keySizeOf, keyText, readKey } from './openssl-keys.ts';

const HASHES = 'sha256 sha384 sha512';
const SIGNING = `out= days= passin= key= CA= CAkey= set_serial= extensions= ${HASHES}`;
const DEFAULT_DAYS = 30;
const REQUEST_SETTING =
  /^(?:default_(?:bits|md|days|keyfile)|distinguished_name|prompt|encrypt_key|(?:req|x509)_extensions|string_mask|utf8)$/;

/** A name with a flag stands for that mode of the command. */
const COMMANDS: ReadonlyMap<string, Subcommand> = new Map(
  Object.entries<Subcommand>({
    ...KEY_COMMANDS,
    req: [
      `${SIGNING} new x509 newkey= pkeyopt= keyout= passout= nodes noenc subj= addext= config= reqexts= batch utf8 quiet`,
      request,
    ],
    'x509 -req': [
      `${SIGNING} req in= signkey= CAcreateserial CAserial= extfile= copy_extensions=`,
      signRequest,
    ],
    x509: ['in= out= inform= outform=', convertCertificate],
    rand: ['hex base64 OPERAND', random],
  }),
);

export function openssl(
  [first = '', ...args]: readonly string[],
  process: Process,
): Promise<number> {
  const name = args.map((it) => `${first} ${it}`).find((it) => COMMANDS.has(it)) ?? first;
  return runSubcommand(`openssl ${name}`, COMMANDS.get(name), args, process);
}

async function request(command: Command): Promise<void> {
  if (!command.has('new', 'newkey', 'x509', 'CA')) throw command.refuse('without -new');
  const config = new OpensslConfig(command, 'config');
  const settings = new Map(config.sections.has('req') ? config.section('req') : []);
  for (const it of settings.keys())
    if (!REQUEST_SETTING.test(it)) throw command.refuse(`-config with ${it}`);
  const isCertificate = command.has('x509', 'CA');
  const section =
    command.get('extensions') ??
    command.get('reqexts') ??
    settings.get(isCertificate ? 'x509_extensions' : 'req_extensions');
  const extensions = config.extensions([
    ...(section ? config.section(section) : []),
    ...command.all('addext').map((it) => splitPair(it, '=')),
  ]);
  const name = encodeName(
    settings.get('prompt') === 'no' && !command.has('subj')
      ? config
          .section(settings.get('distinguished_name') ?? '')
          .map(([keyword, text]) => [keyword.replace(/^\w+\./, ''), text])
      : parseSubject(command),
  );
  const [algorithm = '', bits] = (command.get('newkey') ?? 'rsa').split(':');
  const key = command.has('key')
    ? readKey(command, 'key')
    : await command.newKey(algorithm, keySizeOf(command) ?? bits ?? settings.get('default_bits'));
  const subject = { name, publicKey: createPublicKey(key), extensions };
  const hash = settings.get('default_md');
  let text = isCertificate
    ? certify(command, subject, command.has('CA') ? caKeyOf(command) : key, hash)
    : pemSection('CERTIFICATE REQUEST', issueRequest(subject, signerOf(command, key, hash)));
  if (command.has('keyout') || !command.has('key')) {
    const ofKey = keyText(command, key, settings.get('encrypt_key') === 'no');
    if (command.require('keyout') === command.get('out')) text = ofKey + text;
    else command.write('keyout', ofKey);
  }
  command.write('out', text);
}

function parseSubject(command: Command): Pair[] {
  const text = command.require('subj');
  if (!text.startsWith('/'))
    throw command.fail('-subj must have the form /type0=value0/type1=value1');
  return (text.match(/(?:\\.|[^/\\])+/g) ?? []).flatMap((part): Pair[] => {
    const [, keyword, value] = /^(\w+)=((?:\\.|[^+\\])*)$/.exec(part) ?? [];
    if (keyword === undefined) throw command.refuse(`-subj /${part}`);
    // OpenSSL skips an empty attribute, and also keytool's `S`, which many scripts pass to both programs.
    return value && keyword !== 'S' ? [[keyword, value.replace(/\\(.)/g, '$1')]] : [];
  });
}

function signRequest(command: Command): void {
  const asked = command.readRequest('in');
  const copying = command.get('copy_extensions') ?? 'none';
  if (!/^(?:none|copy|copyall)$/.test(copying))
    throw command.fail(`invalid -copy_extensions ${copying}`);
  const extensions = copying === 'none' ? [] : [...asked.extensions];
  if (command.has('extfile')) {
    const config = new OpensslConfig(command, 'extfile');
    const section =
      command.get('extensions') ??
      config.sections.get(UNNAMED_SECTION)!.get('extensions') ??
      UNNAMED_SECTION;
    extensions.push(...config.extensions(config.section(section)));
  }
  if (!command.has('CA', 'key', 'signkey')) throw command.fail('-CA or -signkey is required');
  const key = command.has('CA')
    ? caKeyOf(command)
    : readKey(command, command.has('key') ? 'key' : 'signkey');
  command.write('out', certify(command, { ...asked, extensions }, key));
}

function caKeyOf(command: Command): KeyObject {
  return readKey(command, command.has('CAkey') ? 'CAkey' : 'CA');
}

function signerOf(command: Command, key: KeyObject, hash: string = 'sha256'): Signer {
  return { key, hash: HASHES.split(' ').find((it) => command.has(it)) ?? hash };
}

function certify(command: Command, subject: Subject, key: KeyObject, hash?: string): string {
  const issuer = command.has('CA') ? readSubject(command.readCertificates('CA')[0]!) : subject;
  const isSameType = issuer.publicKey.asymmetricKeyType === key.asymmetricKeyType;
  if (!isSameType || !issuer.publicKey.equals(createPublicKey(key)))
    throw command.fail('the private key does not belong to the issuer');
  const terms = { ...command.validity('days', DEFAULT_DAYS), serial: nextSerial(command) };
  return pemOf(issueCertificate(subject, issuer, signerOf(command, key, hash), terms));
}

/** Also advances the CA's serial file. */
function nextSerial(command: Command): bigint {
  const parse = (text: string): bigint => {
    if (!/^(?:\d{1,48}|0x[\da-f]{1,40})$/i.test(text))
      throw command.fail('the serial number is invalid');
    return BigInt(text);
  };
  if (command.has('set_serial')) return parse(command.require('set_serial'));
  if (!command.has('CA') || !command.has('CAserial', 'CAcreateserial')) return newSerial();
  const {
    directory,
    machine: { files },
  } = command.process;
  const path = resolve(
    directory,
    command.get('CAserial') ?? command.require('CA').replace(/(?:\.[^./]*)?$/, '.srl'),
  );
  const isNew = command.has('CAcreateserial') && !files.has(path);
  const serial = isNew ? newSerial() : parse(`0x${files.readText(path).trim()}`) + 1n;
  const digits = serial.toString(16).toUpperCase();
  files.write(path, Buffer.from(`${'0'.repeat(digits.length % 2)}${digits}\n`));
  return serial;
}

function convertCertificate(command: Command): void {
  const certificate = command.readCertificates('in')[0]!;
  command.write('out', isDer(command, 'outform') ? certificate : pemOf(certificate));
}

function random(command: Command): void {
  const count = command.get('OPERAND') ?? '';
  if (!/^[1-9]\d{0,5}$/.test(count)) throw command.refuse(count);
  const bytes = randomBytes(Number(count));
  if (command.has('hex')) print([bytes.toString('hex')], command.process);
  else if (command.has('base64'))
    print(bytes.toString('base64').match(/.{1,64}/g)!, command.process);
  else command.process.out(bytes);
}
