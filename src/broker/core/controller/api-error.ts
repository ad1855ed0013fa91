/** The result of an operation: a Kafka error code and, where Apache Kafka sends one, its error message. */
import { ErrorCode } from '../../../protocol/error-codes.ts';

export type ApiError = {
  readonly errorCode: number;
  readonly errorMessage: string | null;
};

export const NO_ERROR: ApiError = { errorCode: ErrorCode.NONE, errorMessage: null };

/** The error for a request that exceeds the controller mutation quota (ThrottlingQuotaExceededException, KIP-599). */
export const QUOTA_EXCEEDED: ApiError = {
  errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED,
  errorMessage: null,
};

export function apiError(errorCode: number, errorMessage: string | null): ApiError {
  return { errorCode, errorMessage };
}

export function invalidRequest(errorMessage: string): ApiError {
  return apiError(ErrorCode.INVALID_REQUEST, errorMessage);
}
