/** Reads the SCRAM users that scripts create before a broker runs. No message repeats the text, which has a password. */

import { unsupported } from '../../interpreter/process.ts';
import type { ScramUser } from './machine.ts';

const CREDENTIAL = /(SCRAM-SHA-(?:256|512))=\[([^\]]*)\],?/g;

/** Parses `SCRAM-SHA-256=[name=alice,password=secret],…`. `kafka-configs` gives the name separately. */
export function parseScramUsers(text: string, givenName?: string): ScramUser[] {
  const refusal = unsupported('a SCRAM credential other than name, password and iterations');
  if (text.trim().replace(CREDENTIAL, '') !== '') throw refusal;
  return [...text.matchAll(CREDENTIAL)].map(([, mechanism = '', list = '']) => {
    const pairs = list.split(',').map((it) => it.trim().split(/=(.*)/s));
    const parts = Object.fromEntries(
      pairs.map(([key = '', value = '']) => [key, value.replace(/^"(.*)"$/s, '$1')]),
    );
    const { name = givenName, password, iterations, ...others } = parts;
    if (!name || !password || Object.keys(others).length > 0) throw refusal;
    return { name, mechanism, password, iterations: iterations ? Number(iterations) : undefined };
  });
}
