import { TEST_HELPERS_CLIENT_ID } from '../protocol/client-kind.ts';

/** The client id of the requests that the test helpers send. */
export const CLIENT_ID: string = TEST_HELPERS_CLIENT_ID;
