/** The part of suite.js that a suite in TypeScript needs. That file documents it. */
import type { ParseArgsOptionsConfig, parseArgs } from 'node:util';

export type Totals = { passed: number; failed: number };

export type Case = { readonly name: string; readonly run: (totals: Totals) => Promise<unknown> };

export type Options = { all: boolean; case?: string | undefined; list: boolean; prepare: boolean };

export function parseOptions<const Own extends ParseArgsOptionsConfig>(
  own: Own,
): Options & ReturnType<typeof parseArgs<{ options: Own }>>['values'];

export function selectByPattern(cases: readonly Case[], options: Options): Case[];

export function selectByName<Named extends { readonly name: string }>(
  cases: readonly Named[],
  names: readonly string[] | undefined,
  options: Options,
): Named[];

export function runSuite(
  suite: { cases: readonly Case[]; prepare?: () => Promise<unknown>; tearDown?: () => unknown },
  options: Options,
): Promise<void>;

export function exitWithUsageError(message: string): never;
