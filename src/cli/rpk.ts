/** `odradek rpk`: maps the commands of Redpanda's `rpk` that scripts and health checks use to `odradek` commands. */
import { UserError } from '../base/user-error.ts';
import { printLine } from './output.ts';
import { useClient } from './use-client.ts';

type Words = readonly string[];

/** The `odradek` equivalent of each `rpk` command. */
const COMMANDS: { readonly [words: string]: Words } = {
  'topic create': ['topics', 'create'],
  'topic delete': ['topics', 'delete'],
  'topic describe': ['topics', 'describe'],
  'topic list': ['topics', 'list'],
  'topic produce': ['produce'],
  'topic consume': ['consume'],
  'group list': ['groups', 'list'],
  'group describe': ['groups', 'describe'],
};
const OPTIONS: { readonly [option: string]: string } = {
  '--replicas': '--replication-factor',
  '--topic-config': '--config',
  '--num': '--max-records',
  '-n': '--max-records',
};

export async function runRpk(
  words: Words,
  runOwn: (words: Words) => Promise<unknown>,
): Promise<void> {
  const [group = '', action = '', ...rest] = words;
  const command = `${group} ${action}`;
  if (command === 'redpanda start') {
    const { startAsRedpanda } = await import('./start/container.ts');
    return startAsRedpanda(rest);
  }
  const { brokers, others } = takeBrokers(rest);
  if (group === 'cluster' && ['health', 'info', 'metadata', 'status'].includes(action)) {
    return printCluster(brokers, action === 'health');
  }
  const own = COMMANDS[command];
  if (own === undefined) {
    const known = ['redpanda start', 'cluster health', 'cluster info', ...Object.keys(COMMANDS)];
    throw new UserError(
      `rpk ${command.trim()} is not supported. Supported commands: ${known.join(', ')}`,
    );
  }
  const connection = brokers === undefined ? [] : ['--bootstrap-server', brokers];
  await runOwn([...own, ...others.map((word) => OPTIONS[word] ?? word), ...connection]);
}

/** Extracts the broker addresses from `--brokers host:port`, `-X brokers=host:port` or rpk's environment variables. */
function takeBrokers(words: Words): { brokers: string | undefined; others: string[] } {
  let brokers = process.env['RPK_BROKERS'] ?? process.env['REDPANDA_BROKERS'];
  const others: string[] = [];
  for (let at = 0; at < words.length; at++) {
    const [option, attached] = words[at]!.split(/=(.*)/s);
    if (option === '--brokers') brokers = attached ?? words[++at];
    else if (words[at] === '-X') brokers = /^brokers=(.*)/.exec(words[++at] ?? '')?.[1] ?? brokers;
    else others.push(words[at]!);
  }
  return { brokers, others };
}

async function printCluster(bootstrapServer: string | undefined, isHealth: boolean): Promise<void> {
  await useClient({ bootstrapServer }, async (client) => {
    const { brokers, controllerId, clusterId } = await client.fetchMetadata([]);
    const ids = brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b);
    const isHealthy = ids.length > 0 && controllerId >= 0;
    if (isHealth) {
      printLine('CLUSTER HEALTH OVERVIEW\n=======================');
      printLine(`Healthy:                          ${isHealthy}`);
      printLine(`Controller ID:                    ${controllerId}`);
      printLine(`All nodes:                        [${ids.join(' ')}]`);
      return;
    }
    printLine(`CLUSTER\n=======\n${clusterId}\n\nBROKERS\n=======\nID    HOST       PORT`);
    for (const { nodeId, host, port } of brokers) {
      const mark = nodeId === controllerId ? '*' : '';
      printLine(`${`${nodeId}${mark}`.padEnd(4)}  ${host.padEnd(9)}  ${port}`);
    }
  });
}
