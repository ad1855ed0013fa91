/**
 * Validates boundary values of every dynamic broker config, without applying them. It runs against this broker and
 * against Apache Kafka.
 */
import {
  type ConfigDefinition,
  configDefinitions,
} from '../../../../src/protocol/config/config-definitions.ts';
import { errorName } from '../../../../src/protocol/error-codes.ts';
import { type Message, TcpClient } from '../../../support/tcp-client.ts';

const BROKER = 4;
const INT_MAX = 2 ** 31 - 1;
/** The configs that can be overridden per listener. */
const OF_LISTENERS = ['max.connections', 'max.connection.creation.rate', 'num.network.threads'];

const EDGES: { readonly [type: string]: readonly string[] } = {
  BOOLEAN: ['true', 'false', 'perhaps'],
  INT: ['-2', '-1', '0', '1', '5', '17', `${INT_MAX}`, `${INT_MAX + 1}`, ''],
  SHORT: ['-1', '0', '1', '32768'],
  LONG: ['-2', '-1', '0', '1', '1000', '9223372036854775807', '9223372036854775808'],
  DOUBLE: ['-1', '0', '0.5', '1', '2', 'NaN', 'x'],
  STRING: ['', 'nonsense', 'a:b'],
  CLASS: ['', 'com.example.Nonsense'],
  LIST: ['', 'nonsense', 'a,,b', 'a,a', '*'],
  PASSWORD: ['', 'secret'],
};

/** The cases for which Apache Kafka returns the text of a Java exception, such as `/ by zero`. */
const LEFT_OUT = [
  'log.cleaner.threads=0',
  'max.connections.per.ip.overrides=nonsense',
  'max.connections.per.ip.overrides=a:b',
];
/** The configs whose values contain the broker's ports. */
const WITH_PORTS = ['listeners', 'listener.security.protocol.map'];

function edgesOf({ name, type, defaultValue }: ConfigDefinition): readonly string[] {
  const edges = new Set(EDGES[type]);
  if (defaultValue !== null) edges.add(defaultValue);
  return [...edges].filter((value) => !LEFT_OUT.includes(`${name}=${value}`));
}

export class DynamicConfigsConversation {
  readonly lines: string[] = [];
  private readonly client: TcpClient;

  private constructor(client: TcpClient) {
    this.client = client;
  }

  static async hold(port: number): Promise<readonly string[]> {
    const client = await TcpClient.open(port);
    const conversation = new DynamicConfigsConversation(client);
    await conversation.everyConfig();
    await conversation.listenerConfigs();
    await client.close();
    return conversation.lines;
  }

  private async everyConfig(): Promise<void> {
    for (const definition of configDefinitions('broker').values()) {
      const { name, updateMode } = definition;
      if (updateMode === 'readOnly' || WITH_PORTS.includes(name)) continue;
      for (const value of edgesOf(definition)) {
        await this.try(updateMode === 'clusterWide' ? '' : '1', name, value);
      }
    }
  }

  private async listenerConfigs(): Promise<void> {
    for (const listener of ['plaintext', 'controller', 'nobody']) {
      for (const config of OF_LISTENERS) {
        for (const value of EDGES['INT']!) {
          // Apache Kafka accepts this value but does not apply it.
          if (listener !== 'plaintext' && value === '0') continue;
          await this.try('', `listener.name.${listener}.${config}`, value);
        }
      }
    }
  }

  private async try(resourceName: string, name: string, value: string): Promise<void> {
    const configs = [{ name, configOperation: 0, value }];
    const resources = [{ resourceType: BROKER, resourceName, configs }];
    const request = { resources, validateOnly: true };
    const { responses } = await this.client.requestAny('IncrementalAlterConfigs', 1, request);
    const [{ errorCode, errorMessage }] = responses as [Message];
    const whose = resourceName === '' ? 'default' : `broker ${resourceName}`;
    const outcome =
      errorCode === 0 ? 'accepted' : `${errorName(errorCode as number)} ${errorMessage}`;
    this.lines.push(`${whose} ${name}=${value}: ${outcome}`);
  }
}
