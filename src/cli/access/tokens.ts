/** `odradek tokens`: delegation tokens (KIP-48), with the options of kafka-delegation-tokens.sh. */

import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import type { DelegationToken } from '../../client/admin/tokens.ts';
import { type OutputOptions, printJson, printLine, printTable } from '../output.ts';

type CreateTokenOptions = OutputOptions & {
  /** The maximum lifetime of the token in ms. -1 selects the broker's maximum. */
  readonly maxLifeTimePeriod: number;
  readonly renewerPrincipal: readonly string[];
  readonly ownerPrincipal?: string | undefined;
};

export async function createToken(admin: Admin, options: CreateTokenOptions): Promise<void> {
  const token = await admin.tokens.create({
    owner: options.ownerPrincipal,
    renewers: options.renewerPrincipal,
    maxLifetimeMs: options.maxLifeTimePeriod,
  });
  printTokens([token], options);
}

export async function describeTokens(
  admin: Admin,
  options: OutputOptions & { readonly ownerPrincipal: readonly string[] },
): Promise<void> {
  const tokens = await admin.tokens.describe(options.ownerPrincipal);
  if (tokens.length === 0 && !options.json) printLine('no tokens');
  else printTokens(tokens, options);
}

export async function renewToken(
  admin: Admin,
  options: OutputOptions & { readonly hmac: string; readonly renewTimePeriod: number },
): Promise<void> {
  printExpiry(await admin.tokens.renew(parseHmac(options.hmac), options.renewTimePeriod), options);
}

export async function expireToken(
  admin: Admin,
  options: OutputOptions & { readonly hmac: string; readonly expiryTimePeriod: number },
): Promise<void> {
  printExpiry(
    await admin.tokens.expire(parseHmac(options.hmac), options.expiryTimePeriod),
    options,
  );
}

function printExpiry(expiresAtMs: number, options: OutputOptions): void {
  if (options.json) printJson({ expiresAt: timeText(expiresAtMs) });
  else printLine(`the token expires at ${timeText(expiresAtMs)}`);
}

function printTokens(tokens: readonly DelegationToken[], options: OutputOptions): void {
  const rows = tokens.map((token) => ({
    tokenId: token.tokenId,
    hmac: token.hmac.toString('base64'),
    owner: token.owner,
    requester: token.requester,
    renewers: token.renewers,
    issuedAt: timeText(token.issuedAtMs),
    expiresAt: timeText(token.expiresAtMs),
    maxAt: timeText(token.maxAtMs),
  }));
  if (options.json) printJson(rows);
  else {
    printTable(
      ['TOKEN', 'HMAC', 'OWNER', 'REQUESTER', 'RENEWERS', 'ISSUED', 'EXPIRES', 'MAX-DATE'],
      rows.map((row) => [...Object.values({ ...row, renewers: row.renewers.join(',') })]),
    );
  }
}

function parseHmac(text: string): Buffer {
  if (/^[A-Za-z0-9+/]+={0,2}$/.test(text)) return Buffer.from(text, 'base64');
  throw new UserError('invalid --hmac: expected base64, as printed by `tokens create`');
}

function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
