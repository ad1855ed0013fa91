/** `odradek kafka-broker-api-versions`: BrokerApiVersionsCommand of Apache Kafka. */
import type { Admin } from '../../client/admin/admin.ts';
import { UnavailableError } from '../../client/kafka-error.ts';
import { findApi } from '../../protocol/api-keys.ts';
import type { MetadataResponseBroker } from '../../protocol/generated/metadata.ts';
import { printLine } from '../output.ts';
import {
  CONNECTION_OPTIONS,
  checkConnection,
  type KafkaTool,
  withToolAdmin,
} from './kafka-tool.ts';

type ApiVersion = {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
};

export const brokerApiVersionsTool: KafkaTool = {
  about: 'This tool helps to retrieve broker version information.',
  options: CONNECTION_OPTIONS,
  async run(options) {
    checkConnection(options);
    await withToolAdmin(options, async (admin) =>
      printVersions(admin, await admin.cluster.brokers()),
    );
    return 0;
  },
};

export async function printVersions(
  admin: Admin,
  nodes: readonly MetadataResponseBroker[],
): Promise<void> {
  for (const { nodeId, host, port, rack } of nodes) {
    const address = `${host}:${port} (id: ${nodeId} rack: ${rack} isFenced: false)`;
    printLine(`${address} -> ${await describeVersions(admin, nodeId)}`);
  }
}

/**
 * Returns a broker's supported API versions as text. For an unreachable broker it returns the error text, as Kafka's
 * tool does, because advertised addresses are often unreachable inside a container.
 */
async function describeVersions(admin: Admin, nodeId: number): Promise<string> {
  try {
    const apiKeys = await admin.cluster.apiVersions(nodeId);
    return `(\n${apiKeys.map(apiLine).join(',\n')}\n)`;
  } catch (error) {
    if (error instanceof UnavailableError) return `ERROR: ${error.message}`;
    throw error;
  }
}

function apiLine({ apiKey, minVersion, maxVersion }: ApiVersion): string {
  const known = findApi(apiKey);
  const name = known?.name ?? 'UNKNOWN';
  const range = minVersion === maxVersion ? `${minVersion}` : `${minVersion} to ${maxVersion}`;
  const usable = Math.min(maxVersion, known?.maxVersion ?? -1);
  const isUsable = usable >= Math.max(minVersion, known?.minVersion ?? 0);
  return `\t${name}(${apiKey}): ${range} [${isUsable ? `usable: ${usable}` : 'unusable'}]`;
}
