/** The table that says what stands for each service of a Compose file, and the advice for the services that Docker must run. */

import type { ComposeStack } from '../../containers/compose/compose-stack.ts';
import type { ComposeProject, ProjectChoice } from '../../containers/compose/file/project.ts';
import { hostEndpoints } from '../../containers/compose/host-addresses.ts';
import type { PlannedService } from '../../containers/compose/roles.ts';
import type { Container } from '../../containers/stack/container.ts';
import { shellWord } from '../../platform/process/shell-word.ts';
import { tableText } from '../output.ts';

type Row = readonly [runsAs: string, address: string | null];

const SERVICES = [
  ['schema-registry', 'schema registry'],
  ['rest', 'REST proxy'],
  ['connect', 'Connect, built-in connectors'],
] as const;

/** Returns the command that starts the user's choice of files in Docker. */
export function upCommand(
  { files, envFiles = [], profiles }: ProjectChoice,
  program: 'docker' | 'odradek',
  ...words: string[]
): string {
  const options = [
    ...files.flatMap((it) => ['-f', it]),
    ...envFiles.flatMap((it) => ['--env-file', it]),
    ...profiles.flatMap((it) => ['--profile', it]),
  ];
  return [program, 'compose', ...[...options, 'up', ...words].map(shellWord)].join(' ');
}

export function stackLines(
  stack: ComposeStack,
  choice: ProjectChoice,
  { sharedNetworks }: ComposeProject,
): string[] {
  const rows = stack.services.flatMap((it) => rowsOf(it, stack).map((row) => [it.name, ...row]));
  const lines = tableText(['SERVICE', 'RUNS AS', 'ADDRESS'], rows).split('\n');
  const others = stack.services.filter(({ role }) => role === 'other');
  const users = others.filter((it) => it.refersToKafka).map(({ name }) => name);
  const rest = others.filter((it) => !it.refersToKafka).map(({ name }) => name);
  if (rest.length > 0)
    lines.push(
      `Start the other services with: ${upCommand(choice, 'docker', '--no-deps', ...rest)}`,
    );
  const workers = [...stack.running].filter(([, it]) => it.container.image.kind === 'connect');
  const limits = [
    ...(users.length > 0
      ? [
          `${users.join(', ')} ${users.length === 1 ? 'refers' : 'refer'} to Kafka, but a container cannot reach this stack`,
        ]
      : []),
    ...sharedNetworks.map((it) => `No container can reach this stack through the network ${it}`),
    ...(others.length > 0 ? workers : []).map(
      ([name]) => `The connectors of ${name} cannot reach the other services, such as a database`,
    ),
  ];
  if (limits.length > 0)
    lines.push(
      ...limits,
      `To run the whole project in Docker instead, with Odradek in Kafka's place: ${upCommand(choice, 'odradek')}`,
    );
  return lines;
}

function rowsOf({ name, role }: PlannedService, { running, consoles }: ComposeStack): Row[] {
  if (role === 'server') return serverRows(running.get(name)!.container);
  if (role === 'set-up') return [[`set-up script, ${running.get(name)!.scriptState}`, null]];
  const ui = consoles.get(name);
  if (ui === undefined) return [[role === 'skipped' ? 'skipped' : 'not started', null]];
  return [typeof ui === 'string' ? [`not started: ${ui}`, null] : ["Odradek's console", ui.url]];
}

function serverRows(container: Container): Row[] {
  const { image, server, hasBroker } = container;
  if (image.kind === 'zookeeper') return [['stand-in: no ZooKeeper needed', null]];
  const services = SERVICES.flatMap(([kind, title]): Row[] => {
    const address = hostEndpoints(container, kind)[0]?.address ?? null;
    return address !== null || kind === image.kind ? [[title, address]] : [];
  });
  if (!hasBroker) return services;
  const listeners = hostEndpoints(container, 'kafka').map(({ address, securityProtocol }) =>
    securityProtocol === 'PLAINTEXT' ? address : `${address} (${securityProtocol})`,
  );
  return [
    [
      `${server?.kafka ? 'broker' : 'controller'}, as ${server?.title}`,
      listeners.join(', ') || null,
    ],
    ...services,
  ];
}
