/** What the translation of a container's settings may read from its file system. */

export type Mount = {
  readonly path: string;
  /** True for a volume that the container engine has named, such as the one for the image's `VOLUME`. */
  readonly isAnonymous: boolean;
};

export type ContainerFiles = {
  readonly mounts: readonly Mount[];
  /** The only directory in which the broker may keep data, whatever its configs say and its volumes hold. */
  readonly forcedLogDir?: string | undefined;
  /** Returns whether this process can write to a directory, or create it if it does not exist. */
  isWritable(directory: string): boolean;
  /** Returns the file names in a directory, or none if it does not exist. Throws a `UserError` if it cannot be read. */
  list(directory: string): readonly string[];
  /** Returns a file's text. Throws a `UserError` if it cannot be read. */
  readText(path: string): string;
};

/** Receives a message about a setting that has another effect than in the original image. A note needs no action. */
export type Warn = (message: string, kind?: 'note') => void;

/** Parses Linux's `/proc/self/mountinfo`, whose fourth field is the source directory and fifth the mount point. */
export function parseMounts(mountInfo: string): Mount[] {
  return mountInfo.split('\n').flatMap((line) => {
    const [source = '', path] = line.split(' ').slice(3);
    return path === undefined
      ? []
      : [{ path, isAnonymous: /\/volumes\/[0-9a-f]{64}\b/.test(source) }];
  });
}
