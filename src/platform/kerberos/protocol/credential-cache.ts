/** Reads a `FILE:` credential cache of version 3 or 4, as `kinit` writes it. */
import { WireReader } from '../../../protocol/wire-reader.ts';
import { type Credential, RENEWABLE } from './credential.ts';
import { KerberosError, parsing } from './kerberos-error.ts';
import type { Principal } from './principal.ts';

export type CredentialCache = {
  /** The default principal, for which `kinit` created the cache. */
  readonly principal: Principal;
  readonly credentials: readonly Credential[];
};

const VERSION_3 = 0x0503;
const VERSION_4 = 0x0504;

/** `path` names the file in errors. */
export function parseCredentialCache(bytes: Buffer, path: string): CredentialCache {
  const version = bytes.length < 2 ? 0 : bytes.readUInt16BE();
  if (version !== VERSION_3 && version !== VERSION_4) {
    throw new KerberosError(`${path} is not a credential cache of version 3 or 4`);
  }
  return parsing(`the credential cache ${path}`, () => {
    const reader = new WireReader(bytes, 2);
    if (version === VERSION_4) for (let left = reader.uint16(); left > 0; left--) reader.int8();
    const principal = readPrincipal(reader);
    const credentials: Credential[] = [];
    while (reader.remaining > 0) credentials.push(readCredential(reader, version));
    return { principal, credentials };
  });
}

function readPrincipal(reader: WireReader): Principal {
  reader.int32(); // name type
  const componentCount = reader.uint32();
  const realm = reader.bytes().toString();
  const components: string[] = [];
  while (components.length < componentCount) components.push(reader.bytes().toString());
  return { components, realm };
}

function readCredential(reader: WireReader, version: number): Credential {
  const [client, service] = [readPrincipal(reader), readPrincipal(reader)];
  const type = reader.uint16();
  if (version === VERSION_3) reader.uint16(); // the type again
  const sessionKey = { type, bytes: reader.bytes() };
  const timeMs = (): number => reader.uint32() * 1000;
  const [authenticatedMs, startMs, endMs, renewUntilMs] = [timeMs(), timeMs(), timeMs(), timeMs()];
  reader.int8(); // whether the ticket is for user-to-user authentication
  const isRenewable = (reader.uint32() & RENEWABLE) !== 0;
  skipTypedValues(reader); // addresses
  skipTypedValues(reader); // authorization data
  const ticket = reader.bytes();
  reader.bytes(); // second ticket
  return {
    client,
    service,
    sessionKey,
    ticket,
    startMs: startMs || authenticatedMs,
    endMs,
    renewUntilMs: isRenewable ? renewUntilMs : 0,
  };
}

function skipTypedValues(reader: WireReader): void {
  for (let left = reader.uint32(); left > 0; left--) {
    reader.uint16();
    reader.bytes();
  }
}
