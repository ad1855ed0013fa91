/** IP addresses and subnets in CIDR notation. */
import { isIP as ipVersionOf } from 'node:net';
import { addressBytes } from './text/java-address.ts';

/** The loopback addresses, in the format of `hostAddress`. */
export const IPV4_LOOPBACK_HOST = '127.0.0.1';
export const IPV6_LOOPBACK_HOST = '0:0:0:0:0:0:0:1';

/** `bytes` has 4 or 16 bytes, of which the first `prefixBits` bits count. */
export type Subnet = { readonly bytes: Buffer; readonly prefixBits: number };

/** The prefix of an IPv4-mapped IPv6 address (`::ffff:0:0/96`). */
const MAPPED: Subnet = { bytes: addressBytes('::ffff:0:0'), prefixBits: 96 };

/** Whether the text is an IPv4 or IPv6 address. */
export function isIP(text: string): boolean {
  return ipVersionOf(text) !== 0;
}

/**
 * Parses a subnet, or an address as the subnet with only that address. Returns null for other text, and for an address
 * with a zone. An IPv4-mapped subnet becomes an IPv4 subnet, because that is how its clients are reported.
 */
export function parseSubnet(text: string): Subnet | null {
  // Like Java, accept brackets and a zone in a subnet.
  const [, given = '', bits] = /^\[?([\da-f:.]+)(?:(?:%[^/\]]+)?\]?\/\+?(\d+))?$/i.exec(text) ?? [];
  // Java reads an octet with leading zeros as a decimal number.
  const address = given.replace(/\d{1,3}(\.\d{1,3}){3}$/, (it) =>
    it.split('.').map(Number).join('.'),
  );
  if (!isIP(address)) return null;
  const bytes = addressBytes(address.replace(/(?<=:)\d+(\.\d+){3}$/, hexGroupsOf));
  const prefixBits = Number(bits ?? 8 * bytes.length);
  if (prefixBits > 8 * bytes.length) return null;
  return prefixBits >= MAPPED.prefixBits && isInSubnet(bytes, MAPPED)
    ? { bytes: bytes.subarray(-4), prefixBits: prefixBits - MAPPED.prefixBits }
    : { bytes, prefixBits };
}

function hexGroupsOf(ipv4: string): string {
  const hex = addressBytes(ipv4).toString('hex');
  return `${hex.slice(0, 4)}:${hex.slice(4)}`;
}

/** Returns false for an address of the other IP version. */
export function isInSubnet(address: Buffer, { bytes, prefixBits }: Subnet): boolean {
  if (address.length !== bytes.length) return false;
  for (let at = 0; 8 * at < prefixBits; at++) {
    const ignoredBits = Math.max(0, 8 * (at + 1) - prefixBits);
    if ((address[at]! ^ bytes[at]!) >> ignoredBits !== 0) return false;
  }
  return true;
}
