/** The connectors of the fault suite. An entry gets every scenario of its kind, and each built-in connector needs one. */
import type { Subject } from '../subject.ts';
import { DEBEZIUM_SUBJECTS } from './debezium.ts';
import { FILE_SUBJECTS } from './files.ts';
import { HTTP_SUBJECTS } from './http.ts';
import { JDBC_SUBJECTS, SQLITE_SUBJECTS } from './jdbc.ts';
import { MIRROR_SUBJECT } from './mirror.ts';

export const SUBJECTS: readonly Subject[] = [
  ...FILE_SUBJECTS,
  ...HTTP_SUBJECTS,
  ...JDBC_SUBJECTS,
  ...SQLITE_SUBJECTS,
  ...DEBEZIUM_SUBJECTS,
  MIRROR_SUBJECT,
];
