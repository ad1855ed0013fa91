// Plans a project as `odradek compose` does, and merges the generated file into it.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { planNotes } from '../../../src/cli/compose/plan-notes.ts';
import { TOOL_SYNTAX } from '../../../src/cli/rpk/tool-syntax.ts';
import { type ComposeProject, readProject } from '../../../src/containers/compose/file/project.ts';
import type { ComposeService } from '../../../src/containers/compose/file/service.ts';
import { Advice } from '../../../src/containers/docker/advice.ts';
import { parseComposeArguments } from '../../../src/containers/docker/compose-arguments.ts';
import { affectedServices } from '../../../src/containers/docker/data-guard.ts';
import { imagePrograms } from '../../../src/containers/docker/image-sources.ts';
import { overrideFileText } from '../../../src/containers/docker/override-file.ts';
import { planProject, type ServicePlan } from '../../../src/containers/docker/project-plan.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

type Files = { readonly [path: string]: string };

type PlannedProject = {
  readonly project: ComposeProject;
  readonly plans: readonly ServicePlan[];
  /** The title of each replaced service, and the reason of each that is kept. */
  readonly outcomes: { readonly [service: string]: string | undefined };
  textFor(isDown: boolean, pullPolicy?: string): string;
  /** Returns what a command line prints before it runs Compose. */
  notes(line: string): string;
  /** Returns a service as it is with the generated file. */
  merged(name: string): ComposeService;
};

export const ZOOKEEPER = { image: 'confluentinc/cp-zookeeper:7.4.0' };

/** Returns a broker of Confluent's image that uses the service `zookeeper`. */
export function broker(name: string, environment: object = {}, fields: object = {}): object {
  return {
    image: 'confluentinc/cp-kafka:7.4.0',
    environment: {
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://${name}:9092`,
      ...environment,
    },
    ...fields,
  };
}

export function plan(
  services: object,
  files: Files = {},
  kept: readonly string[] = [],
): PlannedProject {
  const directory = temporaryDirectory();
  for (const [path, text] of Object.entries({
    ...files,
    'compose.yaml': JSON.stringify({ services }),
  })) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
  const choice = {
    directory,
    files: ['compose.yaml'],
    profiles: [],
    environment: {},
    name: 'shop',
  };
  const project = readProject(choice);
  const plans = planProject(project, kept, { programs: imagePrograms(), tools: TOOL_SYNTAX });
  const textFor = (isDown: boolean, pullPolicy?: string): string =>
    overrideFileText(plans, {
      ...{ image: 'ours', isPulled: false, platform: 'linux/arm64' },
      ...{ isDown, pullPolicy, projectDirectory: directory },
    });
  writeFileSync(join(directory, 'generated.yaml'), textFor(false));
  const merged = readProject({
    ...choice,
    files: ['compose.yaml', 'generated.yaml'],
    profiles: ['*'],
  });
  return {
    project,
    plans,
    textFor,
    notes: (line) => {
      const args = parseComposeArguments(line.split(' '));
      const settings = {
        projectDirectory: directory,
        hasTable: line === 'up',
        advice: new Advice(args, project),
      };
      return planNotes(affectedServices(args, project, plans), plans, settings).join('\n');
    },
    outcomes: Object.fromEntries(
      plans.map((it) => [
        it.name,
        it.keptBecause ? `kept: ${it.keptBecause}` : it.replacement?.title,
      ]),
    ),
    merged: (name: string) => merged.services.find((it) => it.name === name)!,
  };
}
