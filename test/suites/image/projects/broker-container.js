// Writes a record to the broker of a project's service `kafka`, and looks for it later.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run, temporaryDirectory } from '../../../support/run.js';

export const NEXT_VERSION = 'odradek-next-version';
const SERVER = '--bootstrap-server localhost:9092';

export function inBroker({ name }, script) {
  return run('docker', ['exec', `${name}-kafka-1`, 'bash', '-c', script]);
}

export async function inspectBroker({ name }, format) {
  return (await run('docker', ['inspect', `--format=${format}`, `${name}-kafka-1`])).trim();
}

export function produce(project) {
  return inBroker(project, `echo parcel | kafka-console-producer ${SERVER} --topic parcels`);
}

export async function hasRecord(project) {
  if (!(await inBroker(project, `kafka-topics ${SERVER} --list`)).includes('parcels')) return false;
  const consume = `kafka-console-consumer ${SERVER} --topic parcels --from-beginning --max-messages 1`;
  assert.match(await inBroker(project, consume), /^parcel$/m);
  return true;
}

/** Builds an image that differs from the project's current one, as that of a later release does. */
export async function buildNextVersion(project) {
  const image = await inspectBroker(project, '{{.Config.Image}}');
  const context = temporaryDirectory('next');
  writeFileSync(join(context, 'Dockerfile'), `FROM ${image}\nLABEL version=next\n`);
  await run('docker', ['build', `--tag=${NEXT_VERSION}`, context], {
    env: { DOCKER_BUILDKIT: '0' },
  });
}
