/** Finds the programs that a replaced container has because of its image, besides the usual Unix tools. */
import { basename } from 'node:path/posix';
import { unsupported } from '../../interpreter/process.ts';
import { matchArgs } from '../../interpreter/utilities.ts';
import { KAFKA_ENTRY_POINT } from '../image/images.ts';
import { isNativeImage, NATIVE_KAFKA, runNativeKafka } from './apache-image.ts';
import { kafkaServerStart, kafkaStorage, runKafka } from './kafka-server.ts';
import { kcat } from './kcat.ts';
import { type Process, type Program, runServer } from './process.ts';
import { rpk } from './rpk.ts';
import { SCHEMA_PRODUCERS } from './schema-producers.ts';
import { chpasswd, sshd } from './sshd.ts';
import { findToolOfClass } from './tool-classes.ts';
import { ownListeners, runKafkaTool } from './tools.ts';
import { id } from './user-id.ts';
import { zkServer, zookeeperServerStart, zookeeperShell } from './zookeeper.ts';

/** The scripts with which the images of Bitnami and wurstmeister start their server. */
const START_SCRIPT =
  /^(?:(?:\/opt\/bitnami\/scripts\/[\w-]+)?\/run|(?:\/usr\/bin\/)?start-kafka)\.sh$/;

const PROGRAMS: ReadonlyMap<string, Program> = new Map(
  Object.entries<Program>({
    ...Object.fromEntries(SCHEMA_PRODUCERS),
    rpk,
    kcat,
    kafkacat: kcat,
    id,
    whoami: (args, process) => id(['-un', ...args], process),
    openssl: async (args, process) =>
      (await import('./certificates/openssl.ts')).openssl(args, process),
    keytool: async (args, process) =>
      (await import('./certificates/keytool.ts')).keytool(args, process),
    chpasswd,
    sshd,
    zkServer,
    'zookeeper-server-start': zookeeperServerStart,
    'zookeeper-shell': zookeeperShell,
    'kafka-storage': kafkaStorage,
    'kafka-server-start': kafkaServerStart,
    'kafka-run-class': ([name = '', ...args], process) => {
      const program = findImageProgram(findToolOfClass(name) ?? '', process);
      if (program === undefined) throw unsupported(`kafka-run-class ${name}`);
      return program(args, process);
    },
    // Suites count the brokers of a cluster in this way.
    'kafka-metadata-shell': (args, process) => {
      matchArgs(
        'kafka-metadata-shell',
        /^(?:--snapshot|-s) \S+ ls \/(?:image\/cluster\/)?brokers$/,
        args,
      );
      for (const id of ownListeners(process)[0]?.kafka?.brokerIds() ?? []) process.out(`${id}\n`);
      return 0;
    },
  }),
);

export function findImageProgram(path: string, { machine }: Process): Program | undefined {
  if (path === KAFKA_ENTRY_POINT) return runKafka;
  if (path === NATIVE_KAFKA && isNativeImage(machine.image))
    return (args, process) =>
      runNativeKafka(args, process, (environment) => runServer({}, { ...process, environment }));
  if (START_SCRIPT.test(path))
    return (args, process) => {
      matchArgs(path, /^$/, args);
      return runServer({}, process);
    };
  const name = basename(path, '.sh');
  const tool: Program = (args, process) => runKafkaTool(name, args, process);
  return PROGRAMS.get(name) ?? (machine.tools.kafkaToolNames.includes(name) ? tool : undefined);
}
