/**
 * Formats a certificate's subject like Java's X500Principal.getName (RFC 2253), with the last component first:
 * `CN=alice,OU=Tests,O=Odradek`. Principals and `ssl.principal.mapping.rules` use this format.
 */
import { type DerValue, readDer } from '../../base/der/der.ts';

const KEYWORDS: ReadonlyMap<string, string> = new Map([
  ['2.5.4.3', 'CN'],
  ['2.5.4.6', 'C'],
  ['2.5.4.7', 'L'],
  ['2.5.4.8', 'ST'],
  ['2.5.4.9', 'STREET'],
  ['2.5.4.10', 'O'],
  ['2.5.4.11', 'OU'],
  ['0.9.2342.19200300.100.1.1', 'UID'],
  ['0.9.2342.19200300.100.1.25', 'DC'],
]);
/**
 * DER tags of the string types: UTF8String, PrintableString, T61String, IA5String, GeneralString, UniversalString and
 * BMPString.
 */
const TEXT_TAGS: ReadonlySet<number> = new Set([0x0c, 0x13, 0x14, 0x16, 0x1b, 0x1c, 0x1e]);
/** DER tag (EXPLICIT [0]) of a certificate's version, the only optional field before its subject. */
const VERSION_TAG = 0xa0;

/** Returns the subject of a DER-encoded certificate. */
export function subjectOf(certificate: Buffer): string {
  const parts = readDer(certificate).child(0).children();
  // The subject follows the optional version, the serial number, signature algorithm, issuer and validity.
  return nameText(parts[parts[0]?.tag === VERSION_TAG ? 5 : 4]!);
}

/** Formats an X.500 name, which is a sequence of sets of attributes. */
export function nameText(name: DerValue): string {
  return name
    .children()
    .reverse()
    .map((names) => names.children().map(attributeText).join('+'))
    .join(',');
}

function attributeText(attribute: DerValue): string {
  const id = attribute.child(0).objectIdentifier();
  const value = attribute.child(1);
  const keyword = KEYWORDS.get(id);
  if (keyword === undefined || !TEXT_TAGS.has(value.tag)) {
    return `${keyword ?? id}=#${value.bytes.toString('hex')}`;
  }
  const text = value.content
    .toString('utf8')
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^ +| +$/g, (spaces) => spaces.replaceAll(' ', '\\ '));
  return `${keyword}=${text}`;
}
