/** What is known about the files of the real images, which a container does not have here. */
import { resolve } from 'node:path/posix';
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

/**
 * Returns whether the real image may have a file in `directory` whose name `matches`. The root counts only if the script
 * names it, because it is also the working directory where that of the image is not known.
 */
export function mayMatchImageFile(
  directory: string,
  matches: (name: string) => boolean,
  process: Process,
): boolean {
  const path = resolve(process.directory, directory);
  if (process.machine.files.isMounted(path) || (path === '/' && !directory.startsWith('/')))
    return false;
  const names = TYPICAL_NAMES.find(([it]) => it.test(path))?.[1].split(' ') ?? [];
  return FULL_DIRECTORY.test(path) || names.some(matches);
}

/** Returns whether a file that a script has written may have replaced an executable one, whose mode it then keeps. */
export function mayReplaceImageProgram(path: string): boolean {
  return /^\/(?:(?:usr\/)?s?bin|etc\/\w+\/docker|opt\/(?:bitnami|kafka))\//.test(path);
}
