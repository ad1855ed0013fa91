/**
 * `CUSTOM_INIT_SCRIPT` of wurstmeister/kafka, which runs between writing `server.properties` and starting the broker. That file
 * does not exist here, so a script can append configs to it, but fails if it reads or edits it.
 */
import { parseProperties } from '../../../base/text/properties.ts';
import { NeedsDockerError } from '../../errors.ts';
import { INIT_SCRIPT } from '../../image/wurstmeister-variables.ts';
import type { ServerCall } from '../../shell/machine.ts';
import type { Process } from '../../shell/process.ts';
import { runProgram } from '../../shell/shell.ts';

const KAFKA_HOME = '/opt/kafka';
const CONFIG_FILE = `${KAFKA_HOME}/config/server.properties`;

/** Runs the script in `process`, and returns the call with the configs that the script has appended. */
export async function afterInitScript(call: ServerCall, process: Process): Promise<ServerCall> {
  const { image, files } = process.machine;
  const script = call.variables.get(INIT_SCRIPT);
  // A container with its own file either bypasses the entry script, or is refused for that file.
  if (image.vendor !== 'wurstmeister' || !script || call.configFile || files.has(CONFIG_FILE))
    return call;
  // The script runs in a shell of its own, whose variables do not reach the broker.
  if (script.includes('KAFKA_OPTS'))
    throw new NeedsDockerError(`its ${INIT_SCRIPT} uses KAFKA_OPTS`);
  const environment = new Map([['KAFKA_HOME', KAFKA_HOME], ...call.variables]);
  try {
    const code = await runProgram(['bash', '-e', '-c', script], { ...process, environment });
    if (code !== 0) throw new NeedsDockerError(`its ${INIT_SCRIPT} ends with exit code ${code}`);
    const appended = files.has(CONFIG_FILE) ? parseProperties(files.readText(CONFIG_FILE)) : [];
    return { ...call, overrides: new Map([...appended, ...(call.overrides ?? [])]) };
  } finally {
    files.remove(CONFIG_FILE);
  }
}
