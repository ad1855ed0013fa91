/** The test vectors of RFC 3961, RFC 3962 and RFC 8009. */
import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import {
  checksum,
  decrypt,
  decryptCts,
  ENCRYPTION_TYPES,
  encrypt,
  encryptCts,
  nFold,
} from '../../../src/platform/kerberos/protocol/encryption.ts';

const hex = (text: string): Buffer => Buffer.from(text, 'hex');
const counting = (size: number): Buffer => Buffer.from(Array.from({ length: size }, (_, at) => at));

it.each([
  ['012345', 'be072631276b1955'],
  ['password', '78a07b6caf85fa'],
  ['Rough Consensus, and Running Code', 'bb6ed30870b7f0e0'],
  ['password', '59e4a8ca7c0385c3c37b3f6d2000247cb6e6bd5b3e'],
  ['MASSACHVSETTS INSTITVTE OF TECHNOLOGY', 'db3b0d8f0b061e603282b308a50841229ad798fab9540c1b'],
  ['Q', '518a54a215a8452a518a54a215a8452a518a54a215'],
  ['ba', 'fb25d531ae8974499f52fd92ea9857c4ba24cf297e'],
  ['kerberos', '6b65726265726f737b9b5b2b93132b93'],
])('n-folds "%s" as in RFC 3961', (input, output) => {
  expect(nFold(Buffer.from(input), output.length / 2).toString('hex')).toBe(output);
});

it.each([
  'c6353568f2bf8cb4d8a580362da7ff7f97',
  'fc00783e0efdb2c1d445d4c8eff7ed2297687268d6ecccc0c07b25e25ecfe5',
  '39312523a78662d5be7fcbcc98ebf5a897687268d6ecccc0c07b25e25ecfe584',
  '97687268d6ecccc0c07b25e25ecfe584b3fffd940c16a18c1b5549d2f838029e39312523a78662d5be7fcbcc98ebf5',
  '97687268d6ecccc0c07b25e25ecfe5849dad8bbb96c4cdc03bc103e1a194bbd839312523a78662d5be7fcbcc98ebf5a8',
])('steals ciphertext as in RFC 3962: %s', (output) => {
  const key = Buffer.from('chicken teriyaki');
  const plain = Buffer.from("I would like the General Gau's Chicken, please, ").subarray(
    0,
    output.length / 2,
  );
  expect(encryptCts(key, plain).toString('hex')).toBe(output);
  expect(decryptCts(key, hex(output))).toEqual(plain);
});

const SHA256_KEY = { type: 19, bytes: hex('3705d96080c17728a0e800eab6e0d23c') };
const SHA384_KEY = {
  type: 20,
  bytes: hex('6d404d37faf79f9df0d33568d320669800eb4836472ea8a026d16b7182460c52'),
};

it.each([
  [
    0,
    SHA256_KEY,
    '7e5895eaf2672435bad817f545a37148',
    'ef85fb890bb8472f4dab20394dca781dad877eda39d50c870c0d5a0a8e48c718',
  ],
  [
    6,
    SHA256_KEY,
    '7bca285e2fd4130fb55b1a5c83bc5b24',
    '84d7f30754ed987bab0bf3506beb09cfb55402cef7e6877ce99e247e52d16ed4421dfdf8976c',
  ],
  [
    16,
    SHA256_KEY,
    '56ab21713ff62c0a1457200f6fa9948f',
    '3517d640f50ddc8ad3628722b3569d2ae07493fa8263254080ea65c1008e8fc295fb4852e7d83e1e7c48c37eebe6b0d3',
  ],
  [
    0,
    SHA384_KEY,
    'f764e9fa15c276478b2c7d0c4e5f58e4',
    '41f53fa5bfe7026d91faf9be959195a058707273a96a40f0a01960621ac612748b9bbfbe7eb4ce3c',
  ],
  [
    6,
    SHA384_KEY,
    'b80d3251c1f6471494256ffe712d0b9a',
    '4ed7b37c2bcac8f74f23c1cf07e62bc7b75fb3f637b9f559c7f664f69eab7b6092237526ea0d1f61cb20d69d10f2',
  ],
])('encrypts %i bytes as in RFC 8009', (size, key, confounder, output) => {
  expect(encrypt(key, 2, counting(size), () => hex(confounder)).toString('hex')).toBe(output);
  expect(decrypt(key, 2, hex(output))).toEqual(counting(size));
});

it('computes the checksums of RFC 8009', () => {
  expect(
    [SHA256_KEY, SHA384_KEY].map((key) => checksum(key, 2, counting(21)).toString('hex')),
  ).toEqual([
    'd78367186643d67b411cba9139fc1dee',
    '45ee791567eefca37f4ac1e0222de80d43c3bfa06699672a',
  ]);
});

it.each(ENCRYPTION_TYPES)(
  'type %i rejects another usage, and a message with any byte changed or cut off',
  (type) => {
    const key = { type, bytes: counting(type % 2 === 0 ? 32 : 16) };
    const message = encrypt(key, 2, counting(21), randomBytes);
    expect(decrypt(key, 2, message)).toEqual(counting(21));
    expect(decrypt(key, 3, message)).toBeNull();
    for (const at of message.keys()) {
      expect(decrypt(key, 2, Buffer.from(message.with(at, message[at]! ^ 1)))).toBeNull();
      expect(decrypt(key, 2, message.subarray(0, at))).toBeNull();
    }
  },
);
