export { CONSOLE_CLIENT_ID } from '../../../protocol/client-kind.ts';
