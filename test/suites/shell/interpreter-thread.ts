/** Runs a build's interpreter in a thread, so that a script that freezes it is reported and the others still run. */
import { once } from 'node:events';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import { interpret, type Outcome } from '../../containers/shell/differential/outcome.ts';

const FROZEN_MS = 30_000;
const HOOKS = new URL('../../support/typescript.js', import.meta.url).href;
const MODULES: readonly string[] = [
  'interpreter/errors',
  'containers/image/memory-files',
  'containers/shell/shell',
  'containers/shell/image-files',
];

export class InterpreterThread {
  private readonly urls: readonly string[];
  private worker: Worker | null = null;

  /** `folder` is the `src` or the `dist` of a checkout. */
  constructor(folder: string, extension: 'ts' | 'js') {
    this.urls = MODULES.map((it) => pathToFileURL(join(folder, `${it}.${extension}`)).href);
  }

  async run(scripts: readonly string[]): Promise<Outcome[]> {
    const outcomes: Outcome[] = [];
    for (const script of scripts) {
      this.worker ??= await this.start();
      this.worker.postMessage(script);
      try {
        const signal = AbortSignal.timeout(FROZEN_MS);
        outcomes.push((await once(this.worker, 'message', { signal }))[0]);
      } catch (error) {
        outcomes.push({ crash: `the thread is frozen or has failed: ${error}` });
        await this.close();
      }
    }
    return outcomes;
  }

  /** Resolves when the thread has loaded the interpreter, which does not count towards a script's time. */
  private async start(): Promise<Worker> {
    const options = { workerData: this.urls, execArgv: ['--import', HOOKS] };
    const worker = new Worker(new URL(import.meta.url), options);
    await once(worker, 'message');
    return worker;
  }

  async close(): Promise<void> {
    await this.worker?.terminate();
    this.worker = null;
  }
}

if (parentPort !== null) {
  const modules = await Promise.all(workerData.map((url: string) => import(url)));
  const interpreter = Object.assign({}, ...modules);
  parentPort.postMessage('loaded');
  parentPort.on('message', async (script: string) =>
    parentPort!.postMessage(await interpret(script, interpreter)),
  );
}
