/**
 * The ways in which a replaced container fails. A plain `RefusalError` means that a container or a command needs what only a
 * real container has, whether the interpreter or this layer has found that out.
 */
import { UserError } from '../base/user-error.ts';
import { RefusalError } from '../interpreter/errors.ts';

/** A server has rejected a setting. The real image gets a try if there is a daemon, but may reject it too. */
export class RejectedSettingError extends RefusalError {}

/** A script changes a cluster property of Redpanda. Only a real broker would apply it, not a real client. */
export class ClusterPropertyError extends RefusalError {}

/** A port of the host cannot be bound. */
export class PublishError extends UserError {}

/** A container has no file at this path. It may be the cause of another error. */
export class MissingFileError extends UserError {
  readonly path: string;

  constructor(path: string) {
    super(
      `${path}: No such file: with Odradek, a container has only the files that were copied into it`,
    );
    this.path = path;
  }
}
