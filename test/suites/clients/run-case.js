// Runs and reports the cases of a suite. A case may resolve to a summary.

/** A failure ends the suite, because later cases depend on the state of earlier ones. */
export async function runCase(context, name, run) {
  const startMs = performance.now();
  const summary = await (async () => run())().catch((error) => {
    throw new Error(`${name}: ${error.message}`);
  });
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  const details = [`${seconds} s`, summary].filter(Boolean).join(', ');
  context.report(`ok ${context.suite} ${name} (${details})`);
}

/** Runs an independent case if `--case` selects it. After a failure, it calls `onFailure`, and the suite goes on. */
export async function tryCase(context, name, run, onFailure = () => {}) {
  if (!new RegExp(context.pattern).test(name)) return;
  await runCase(context, name, run).catch(({ message }) => {
    context.report(`FAILED ${context.suite} ${message}`);
    return onFailure();
  });
}
