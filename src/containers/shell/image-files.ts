/** What is known about the files of the real images, which a container does not have here. */
import { dirname, resolve } from 'node:path/posix';
import { CONFLUENT_HOME, splitReference, workingDirectoryOf } from '../image/images.ts';
import { anyOf } from './patterns.ts';
import type { Process } from './process.ts';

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

/** Returns whether the real container may have a directory at `path`, or below it, that is not known here. */
export function mayHaveImageDirectory(path: string, { machine }: Process): boolean {
  const { files, image } = machine;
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

/** Returns whether the real image may have a file in `directory` whose name `matches`. */
export function mayMatchImageFile(
  directory: string,
  matches: (name: string) => boolean,
  process: Process,
): boolean {
  const path = resolve(process.directory, directory);
  if (process.machine.files.isMounted(path)) return false;
  const names = TYPICAL_NAMES.find(([it]) => it.test(path))?.[1].split(' ') ?? [];
  return FULL_DIRECTORY.test(path) || names.some(matches);
}

/** Returns whether a file that a script has written may have replaced an executable one, whose mode it then keeps. */
export function mayReplaceImageProgram(path: string): boolean {
  return /^\/(?:(?:usr\/)?s?bin|etc\/\w+\/docker|opt\/(?:bitnami|kafka))\//.test(path);
}
