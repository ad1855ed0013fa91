/** What the interpreter is told about the real images, whose files a container does not have here. */
import { dirname } from 'node:path/posix';
import { anyOf } from '../../base/text/any-of.ts';
import type { RealSystem } from '../../interpreter/machine.ts';
import { unsupported } from '../../interpreter/process.ts';
import { CONFLUENT_HOME, splitReference, workingDirectoryOf } from '../image/images.ts';
import { isNativeImage, NATIVE_KAFKA } from './apache-image.ts';
import type { Machine } from './machine.ts';
import { isListening } from './process.ts';
import { accountOf } from './user-id.ts';

type Container = Pick<Machine, 'files' | 'image' | 'user' | 'tools' | 'resolve'>;

/** The directories in which the images have too many files to name. */
const FULL_DIRECTORY = anyOf(
  /^(?:\/usr)?\/(?:s?bin|lib(?:64)?(?:\/.*)?)$/,
  /^\/(?:dev|proc|usr|usr\/share|usr\/share\/java(?:\/.*)?|etc\/\w+\/docker)$/,
  /^\/opt\/(?:bitnami\/)?(?:kafka\/(?:bin|libs)|scripts(?:\/.*)?)$/,
);
/** Typical names in the directories to which containers also add their own files. */
const TYPICAL_NAMES: readonly (readonly [directory: RegExp, names: string])[] = [
  [/^\/$/, 'bin dev etc home lib opt proc root run sbin sys tmp usr var'],
  [/^\/etc$/, 'group hostname hosts kafka os-release passwd redpanda resolv.conf'],
  [/^\/opt$/, 'bitnami java kafka kafka_2.13-2.8.1 redpanda'],
  [/^\/opt\/(?:bitnami|(?:bitnami\/)?kafka)$/, 'bin config java kafka libs scripts'],
  [
    /^\/(?:etc\/kafka|opt\/(?:bitnami\/)?kafka\/config)$/,
    'connect-distributed.properties consumer.properties log4j.properties producer.properties server.properties',
  ],
];

/** The directories in which the known images have subdirectories, or in which their servers create them. */
const IMAGE_TREE = anyOf(
  /^\/(?:s?bin|boot|dev|etc|home|lib\w*|media|mnt|opt|proc|root|run|srv|sys|usr|var)(?:\/|$)/,
  /^\/(?:apache-zookeeper[^/]*|bitnami|conf|data|datalog|docker-entrypoint[^/]*|kafka|licenses|logs)(?:\/|$)/,
  /^\/tmp\/[^/]*(?:hsperfdata|kafka|kraft|zookeeper)/,
);
/** The images for scripts that have only the usual directories. */
const BASE_IMAGE = /(?:^|\/)(?:alpine|bash|busybox|curl|debian|ubuntu|cp-[\w-]+)$/;

/** Directories of the images, in which no file needs to have been copied. */
const IMAGE_DIRECTORY =
  /^\/(?:tmp|etc\/kafka\/secrets|(?:usr\/)?bin|opt\/(?:bitnami\/)?kafka(?:\/bin)?)?$/;

const CONFLUENT_SCRIPT = /^\/etc\/confluent\/docker\/(?:configure|ensure)$/;

export function realSystemOf(machine: Container): RealSystem {
  return {
    account: () => accountOf(machine),
    hasDirectory: (path) => IMAGE_DIRECTORY.test(path),
    mayHaveDirectory: (path) => mayHaveDirectory(path, machine),
    mayMatchFile: (directory, matches) => mayMatchFile(directory, matches, machine),
    holdsFileTest: (operator, path) => holdsFileTest(operator, path, machine),
    // Redpanda's start script polls a file that the real image already has.
    hasPlaceholder: (path) => path.startsWith('/etc/redpanda/'),
    // Start scripts remove the checks for ZooKeeper from Confluent's scripts, which have none here.
    isNeedlessEdit: (path, script) => CONFLUENT_SCRIPT.test(path) && /\/d$|zk-ready/.test(script),
    mayHaveProgram: (name) => /^(?:confluent-hub|(?:kafka|connect|zookeeper)-.*)$/.test(name),
    isListening: (host, port) => isListening(host, port, { machine }),
  };
}

function mayHaveDirectory(path: string, { files, image }: Container): boolean {
  if (files.hasMountBelow(path)) return true;
  // Docker creates a missing source of a mount, so only the directories in it can be missing.
  if (files.isOnHost(path)) return !files.isOnHost(dirname(path)) && !files.hasDirectory(path);
  // Confluent's working directory has only hidden files.
  if (`${path}/`.startsWith(`${CONFLUENT_HOME}/`) && workingDirectoryOf(image) === CONFLUENT_HOME)
    return path.startsWith(`${CONFLUENT_HOME}/.`);
  if (path === '/' || IMAGE_TREE.test(path)) return true;
  const isKnown =
    image.kind !== 'other' ||
    image.program !== undefined ||
    BASE_IMAGE.test(splitReference(image.name).repository);
  // Any other image may have any directory. Only its `/tmp` is taken to be empty.
  return !isKnown && !path.startsWith('/tmp/');
}

function mayMatchFile(
  path: string,
  matches: (name: string) => boolean,
  { files }: Container,
): boolean {
  if (files.isMounted(path)) return false;
  const names = TYPICAL_NAMES.find(([it]) => it.test(path))?.[1].split(' ') ?? [];
  return FULL_DIRECTORY.test(path) || names.some(matches);
}

function holdsFileTest(operator: string, path: string, { tools, image }: Container): boolean {
  if (path === NATIVE_KAFKA && image.vendor === 'apache')
    return isNativeImage(image) && operator !== '-d';
  const [, place, tool = ''] = /^\/opt\/(bitnami\/)?kafka\/bin\/(.+)\.sh$/.exec(path) ?? [];
  if (tools.kafkaToolNames.includes(tool))
    return (place ? /^(?:bitnami|soldevelo)/ : /^(?:apache|wurstmeister)/).test(image.vendor);
  // The real image may have this file.
  if (/\/bin\/|^\/opt\/(?!.*testcontainers)|^\/etc\/\w+\/docker\//.test(path))
    throw unsupported(`test ${operator} ${path}`);
  return false;
}

/** Returns whether a file that a script has written may have replaced an executable one, whose mode it then keeps. */
export function mayReplaceImageProgram(path: string): boolean {
  return /^\/(?:(?:usr\/)?s?bin|etc\/\w+\/docker|opt\/(?:bitnami|kafka))\//.test(path);
}
