/** Tests the edges of the rules that keep `odradek compose` away from real Kafka's containers, volumes and directories. */
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { parseComposeArguments } from '../../../src/containers/docker/compose-arguments.ts';
import {
  affectedServices,
  guardData,
  isHarmless,
} from '../../../src/containers/docker/data-guard.ts';
import { broker, plan, ZOOKEEPER } from './planned-project.ts';

const SERVICES = {
  zookeeper: ZOOKEEPER,
  kafka: broker('kafka', {}, { depends_on: ['zookeeper'] }),
  app: { build: '.', depends_on: ['kafka', 'db'] },
  db: { image: 'postgres' },
  tool: { image: 'acme/tool', profiles: ['tools'] },
};
const argumentsOf = (line: string) => parseComposeArguments(line.split(' '));

type Case = { services?: object; dotEnv?: string; kept?: string[]; real?: [string, string] };

/** Returns the guard's error, or an empty text. `real` is the service and the image of a container that is not Odradek's. */
function refusalOf(line: string, { services = SERVICES, dotEnv = '', kept, real }: Case): string {
  const { project, plans } = plan(services, { '.env': dotEnv }, kept);
  const containers = real
    ? [{ name: 'real', service: real[0], image: real[1], isOurs: false, isRunning: false }]
    : [];
  try {
    guardData(argumentsOf(line), project, plans, containers);
    return '';
  } catch (error) {
    return (error as Error).message;
  }
}

describe('the guard of odradek compose', () => {
  it('only the commands that create, start, enter and remove no container are harmless', () => {
    const commands = `attach build commit config convert cp create down events exec export images kill logs pause port ps
      publish pull push restart rm run scale start stats stop top unpause up volumes wait watch`;
    expect(commands.split(/\s+/).filter((it) => !isHarmless(argumentsOf(it)))).toEqual(
      'cp create down exec publish restart rm run scale start up watch'.split(' '),
    );
  });

  it.each([
    ['up', 'zookeeper kafka app db'],
    ['up tool', 'tool'],
    ['up kafka db', 'zookeeper kafka db'],
    ['up db typo', 'zookeeper kafka app db tool'],
    ['up --no-deps app kafka', 'kafka app'],
    ['up --no-deps=false kafka', 'zookeeper kafka'],
    ['down', 'zookeeper kafka app db'],
    ['down kafka', 'kafka app'],
    ['down tool zookeeper', 'zookeeper kafka app tool'],
    ['rm', 'zookeeper kafka app db'],
    ['rm kafka', 'kafka'],
    ['scale db=2', 'db'],
    ['exec kafka db', 'kafka'],
    ['exec --later-option db kafka', 'zookeeper kafka app db tool'],
    ['cp kafka:/a db', 'kafka'],
    ['cp kafka db:/a', 'db'],
    ['cp --later-option a db:/a', 'zookeeper kafka app db tool'],
  ])('%s may affect %s', (line, expected) => {
    const { project, plans } = plan(SERVICES);
    const affected = affectedServices(argumentsOf(line), project, plans);
    expect(affected.map(({ name }) => name).sort()).toEqual(expected.split(' ').sort());
  });

  const ORPHANS = 'COMPOSE_REMOVE_ORPHANS=true';
  const KAFKA: Case['real'] = ['kafka', 'confluentinc/cp-kafka'];

  it.each<[string, Case, boolean]>([
    ['up db', { real: KAFKA, dotEnv: ORPHANS }, true],
    ['up db', { real: KAFKA, dotEnv: 'COMPOSE_REMOVE_ORPHANS=false' }, false],
    ['up db', { real: ['old', 'apache/kafka'], dotEnv: 'COMPOSE_REMOVE_ORPHANS=1' }, true],
    ['exec db true', { real: KAFKA, dotEnv: ORPHANS }, false],
    ['cp a db:/a', { real: KAFKA, dotEnv: ORPHANS }, false],
    ['up --remove-orphans=false db', { real: KAFKA }, false],
    ['up --remove-orphans=false --remove-orphans=T db', { real: KAFKA }, true],
    ['wait --down-project=false db', { real: KAFKA }, false],
    ...['old-kafka', 'broker-2', 'zoo1', 'redpanda'].map((service): [string, Case, boolean] => [
      'down --remove-orphans',
      { real: [service, '0a1b2c3d4e5f'] },
      true,
    ]),
    ['down --remove-orphans', { real: ['old', '0a1b2c3d4e5f'] }, false],
    ['down --remove-orphans', { real: ['db', 'postgres'] }, false],
    ['up app', { real: ['zookeeper', 'confluentinc/cp-zookeeper'] }, true],
  ])('%s with %j is refused: %s', (line, given, isRefused) => {
    expect(refusalOf(line, given)).toMatch(isRefused ? /real Kafka's data:\n {2}real \(/ : /^$/);
  });

  const OWN_ZOOKEEPER = { ...SERVICES, coordinator: { image: 'acme/my-zookeeper-3' } };
  const BUILT_ZOOKEEPER = { ...SERVICES, zoo1: { build: '.' } };
  const TWO_CLUSTERS = { ...SERVICES, other: { image: 'apache/kafka' } };

  it.each<[string, Case, string]>([
    ['down -v', {}, ''],
    ['down --volumes', { kept: ['kafka'] }, 'broker kafka'],
    ['rm --volumes=1', { kept: ['kafka'] }, 'broker kafka'],
    ['down -v zookeeper', { kept: ['kafka'] }, 'broker kafka'],
    ['down -v db', { kept: ['kafka'] }, ''],
    ['run -v true app', { kept: ['kafka'] }, ''],
    ['rm -v coordinator', { services: OWN_ZOOKEEPER, kept: ['kafka'] }, 'ZooKeeper coordinator'],
    ['rm -v coordinator', { services: OWN_ZOOKEEPER }, ''],
    ['rm -v zoo1', { services: BUILT_ZOOKEEPER, kept: ['kafka'] }, 'ZooKeeper zoo1'],
    ['down -v', { services: TWO_CLUSTERS, kept: ['other'] }, 'broker other'],
    ['down -v zookeeper', { services: TWO_CLUSTERS, kept: ['other'] }, ''],
    ['down -v', { services: { kafka: { build: '.' } } }, 'broker kafka'],
    ['down -v', { services: { queue: { image: 'acme/kafka' } } }, 'broker queue'],
  ])('%s with %j would delete the volumes of the real "%s"', (line, given, real) => {
    expect(refusalOf(line, given)).toMatch(real === '' ? /^$/ : `data of the real ${real},`);
  });

  it.each<[string, Case, RegExp]>([
    ['rm --later-option', { dotEnv: 'COMPOSE_PROJECT_NAME=real' }, /cannot read its options/],
    ['rm --later-option', {}, /^$/],
    ['down -v --later-option', {}, /^$/],
    ['up --later-option', { dotEnv: 'COMPOSE_PROJECT_NAME=real' }, /^$/],
    ['down', { dotEnv: 'COMPOSE_PROJECT_NAME=real' }, /^$/],
    ['scale db=2 kafka=2', {}, /cannot scale the broker kafka/],
    ['scale kafka=1 zookeeper=2 typo=2', {}, /^$/],
    ['scale kafka=2', { kept: ['kafka'] }, /^$/],
  ])('%s with %j gives the error %s', (line, given, error) => {
    expect(refusalOf(line, given)).toMatch(error);
  });
});

describe("the mounts with real Kafka's data", () => {
  const DATA = '/var/lib/kafka/data';

  /** Returns the targets that the generated file empties in a service. */
  function hiddenIn(name: string, services: object, files = {}, kept: string[] = []): string[] {
    const { volumes = [] } = parse(plan(services, files, kept).textFor(false)).services[name] ?? {};
    return volumes.flatMap((it: { type: string; target: string }) =>
      it.type === 'tmpfs' ? it.target : [],
    );
  }

  it.each<[string, object, string[]]>([
    ['a:/a', { environment: { KAFKA_LOG_DIR: '/a' } }, ['/a', DATA]],
    ['a:/a', { environment: { KAFKA_CFG_LOG_DIRS: '/b,/a/logs' } }, ['/a', DATA]],
    ['a:/a/orders-0', { environment: { KAFKA_LOG_DIRS: '/a' } }, ['/a/orders-0', DATA]],
    ['a:/ab', { environment: { KAFKA_LOG_DIRS: '/a' } }, [DATA]],
    ['a:/a', { environment: { KAFKA_LOG_DIRS: '/ab', OTHER: '/a' } }, [DATA]],
    ['a:/w/a', { environment: { KAFKA_LOG_DIRS: 'a' }, working_dir: '/w' }, ['/w/a', DATA]],
    ['a:/opt/kafka/a', { environment: { KAFKA_LOG_DIRS: './a' } }, ['/opt/kafka/a', DATA]],
    ['a:/opt/kafka/beta', { environment: { KAFKA_LOG_DIRS: './a' } }, [DATA]],
    ['a:/other/a', { environment: { KAFKA_LOG_DIRS: 'a' }, working_dir: '/w' }, [DATA]],
    [
      'a:/home/appuser/a',
      { image: 'confluentinc/cp-kafka', environment: { KAFKA_LOG_DIRS: 'a/logs' } },
      ['/home/appuser/a', DATA],
    ],
    [
      'a:/var/log/logs',
      { image: 'confluentinc/cp-kafka', environment: { KAFKA_LOG_DIRS: 'logs' } },
      [DATA],
    ],
    [`a:${DATA}/old`, { environment: { KAFKA_LOG_DIRS: '/b' } }, [`${DATA}/old`, DATA]],
    ['a:/tmp/kafka-logs', {}, ['/tmp/kafka-logs', DATA]],
    ['a:/tmp/kafka-logs', { environment: { KAFKA_LOG_DIRS: '/b' } }, [DATA]],
    ['a:/tmp', { image: 'confluentinc/confluent-local' }, ['/tmp', DATA]],
    ['a:/a', { tmpfs: [DATA] }, []],
  ])('a replaced broker with %s and %j gets an empty %j', (volume, fields, expected) => {
    const kafka = { image: 'apache/kafka', volumes: [volume], ...fields };
    expect(hiddenIn('kafka', { kafka })).toEqual(expected);
  });

  it.each<[object, boolean]>([
    [{ image: 'wurstmeister/kafka', hostname: 'kafka', volumes: ['a:/kafka'] }, true],
    [{ image: 'bitnami/kafka', volumes: ['a:/bitnami'], tmpfs: ['/bitnami/kafka'] }, false],
    [{ image: 'bitnami/kafka', volumes: ['a:/bitnami/kafka', '/bitnami'] }, true],
    [{ image: 'bitnami/kafka', volumes: ['a:/other'] }, false],
    [
      { image: 'apache/kafka', volumes: ['a:/var/lib'], environment: { KAFKA_LOG_DIRS: DATA } },
      false,
    ],
    [
      { image: 'bitnami/kafka', volumes: ['a:/var/lib'], environment: { KAFKA_LOG_DIRS: DATA } },
      true,
    ],
  ])("in place of %j, Odradek's data survives down: %s", (kafka, survives) => {
    const { volumes } = parse(plan({ kafka }).textFor(false));
    expect(Object.keys(volumes)).toEqual(survives ? ['odradek-kafka'] : []);
  });

  const STACK = {
    zookeeper: {
      ...ZOOKEEPER,
      volumes: ['./zk/data:/var/lib/zookeeper/data', './zk/keys:/keys', './zoo.cfg:/zoo.cfg'],
    },
    kafka: broker('kafka', { KAFKA_LOG_DIRS: '/mnt/logs' }, { volumes: ['./kafka:/mnt'] }),
  };
  const FILES = { 'zoo.cfg': '', 'zk/data/a': '', 'zk/keys/a': '', 'kafka/logs/a': '' };

  it("ZooKeeper's stand-in gets none of its directories, and keeps a single file", () => {
    expect(hiddenIn('zookeeper', STACK, FILES)).toEqual(['/var/lib/zookeeper/data', '/keys', DATA]);
  });

  it.each<[string[], object, string[]]>([
    [['./kafka:/a'], {}, ['/a']],
    [['./kafka/logs:/a'], {}, ['/a']],
    [['./kafka/scripts:/a', './kafka-ui:/b'], {}, []],
    [['./zk/data:/a', './zk/keys:/b'], {}, ['/a']],
    [['./zk:/a'], {}, ['/a/data']],
    [['.:/a'], {}, ['/a/zk/data', '/a/kafka/logs']],
    [['./zk:/a', 'other:/a/data'], {}, []],
    [['./zk:/a'], { tmpfs: ['/a/data'] }, []],
    [['./kafka:/a'], { image: 'confluentinc/cp-kafka', command: 'kafka-topics --help' }, ['/a']],
    [['./kafka:/a'], { image: 'acme/backup', command: undefined }, []],
  ])('a helper with %j and %j gets an empty %j', (volumes, fields, expected) => {
    const helper = { image: 'busybox', command: 'chown -R 1000 /a', volumes, ...fields };
    expect(hiddenIn('helper', { ...STACK, helper }, FILES)).toEqual(expected);
  });

  it('a helper keeps the project with its scripts, even if a broker has its data there', () => {
    const kafka = { image: 'apache/kafka', volumes: ['.:/tmp/kafka-logs'] };
    const helper = { image: 'busybox', command: 'ls /a', volumes: ['.:/a'] };
    expect(hiddenIn('helper', { kafka, helper })).toEqual([]);
  });

  it('a broker that keeps its image keeps its mounts, and so does its helper', () => {
    const services = { ...STACK, helper: { image: 'busybox', volumes: ['./kafka:/a'] } };
    for (const name of Object.keys(services))
      expect(hiddenIn(name, services, FILES, ['kafka'])).toEqual([]);
  });

  const KAFKA = { image: 'apache/kafka', volumes: ['data:/tmp/kafka-logs', 'own:/a', 'certs:/b'] };
  const CERTS = { image: 'acme/certs', volumes: ['certs:/a', 'data:/b', 'other:/c'] };

  it.each<[object, string[], string[]]>([
    [{ kafka: KAFKA, CERTS }, [], ['data', 'own']],
    [{ kafka: KAFKA, CERTS }, ['kafka'], ['data', 'own', 'certs']],
    [{ zookeeper: { ...ZOOKEEPER, volumes: ['a:/a'] } }, [], ['a']],
    [
      { a: { image: 'acme/a', volumes: ['a:/var/lib/redpanda', 'b:/kafka/data/x'] } },
      [],
      ['a', 'b'],
    ],
    [{ a: { image: 'acme/a', volumes: ['a:/tmp/kafka-logs', 'b:/var/lib/kafka-ui'] } }, [], ['a']],
  ])('with %j and --keep %j, down cannot delete the volumes %j', (services, kept, expected) => {
    const text = plan(services, {}, kept).textFor(true);
    expect(text.match(/\w+(?=": !override \{external: true\})/g)).toEqual(expected);
  });
});

describe('a service whose security Odradek cannot provide', () => {
  const REDPANDA = { image: 'redpandadata/redpanda' };

  it.each<[object, string]>([
    [{ ...REDPANDA, command: 'redpanda start --set redpanda.enable_sasl=true' }, 'authentication'],
    [{ ...REDPANDA, volumes: ['./sasl.yaml:/etc/redpanda/.bootstrap.yaml'] }, 'authentication'],
    [
      { image: 'apache/kafka', environment: { KAFKA_AUTHORIZER_CLASS_NAME: 'com.example.Acls' } },
      'KAFKA_AUTHORIZER_CLASS_NAME names a Java class',
    ],
    [
      { image: 'apache/kafka', environment: { KAFKA_PRINCIPAL_BUILDER_CLASS: 'com.example.P' } },
      'KAFKA_PRINCIPAL_BUILDER_CLASS names a Java class',
    ],
    [
      { image: 'apache/kafka', volumes: ['./sasl.yaml:/libs/login.jar'] },
      'its own /libs/login.jar',
    ],
    [{ image: 'apache/kafka', volumes_from: ['data'] }, 'it has volumes_from'],
  ])('%j keeps its image', (kafka, reason) => {
    const services = { kafka, data: { image: 'busybox' } };
    const { outcomes } = plan(services, { 'sasl.yaml': 'enable_sasl: true' });
    expect(outcomes['kafka']).toMatch(new RegExp(`^kept: .*${reason}`));
  });
});
