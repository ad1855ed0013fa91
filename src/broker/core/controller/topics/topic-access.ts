/**
 * The operations that a request's principal may perform on its topics. The broker authorizes the request and passes the
 * result to the controller as data in the command, where null means that everything is allowed.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { type ApiError, apiError } from '../api-error.ts';

export type CreateTopicsAccess = {
  readonly creatable: ReadonlySet<string>;
  /** The topics whose configs may be included in the response. */
  readonly describable: ReadonlySet<string>;
};

export type DeleteTopicsAccess = {
  readonly deletable: ReadonlySet<string>;
  /** The topics that the principal may describe. The response does not reveal whether other topics exist. */
  readonly describable: ReadonlySet<string>;
};

export type CreatePartitionsAccess = { readonly alterable: ReadonlySet<string> };

export const TOPIC_DENIED: ApiError = apiError(
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  'Topic authorization failed.',
);

export function isDescribable(
  access: CreateTopicsAccess | DeleteTopicsAccess | null,
  name: string,
): boolean {
  return access === null || access.describable.has(name);
}
