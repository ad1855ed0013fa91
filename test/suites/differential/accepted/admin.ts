/** The accepted differences that concern topics, configs, ACLs, quotas and credentials. */
import { type Accepted, requested } from './entry.ts';

export const ADMIN_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'scram-empty-password',
    reason: 'Kafka crashes on an empty salted password, which no client computes.',
    apis: ['AlterUserScramCredentials'],
    paths: ['results.errorCode'],
    values: [['UNKNOWN_SERVER_ERROR', 'NONE']],
    when: (scene) => requested(scene, 'upsertions.saltedPassword').includes(''),
    endsSequence: true,
  },
];
