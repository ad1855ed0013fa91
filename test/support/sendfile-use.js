// Turns sendfile on or off for an Odradek node, and checks from its metrics that the node did as configured.

/** Returns the node's configs. The small tail makes consumers read from the segment files. */
export function sendfileConfigs(isOn, adminPort) {
  return {
    'odradek.sendfile': isOn,
    'odradek.tail.bytes': 1024 * 1024,
    'odradek.admin.listener': `127.0.0.1:${adminPort}`,
  };
}

async function readMetric(configs, name) {
  const response = await fetch(`http://${configs['odradek.admin.listener']}/metrics`);
  return Number(new RegExp(`^${name} (\\d+)`, 'm').exec(await response.text())[1]);
}

/** Takes the configs of running nodes, and returns a summary of their use of sendfile. */
export async function checkSendfileUse(configsOfNodes) {
  let sentBytes = 0;
  for (const configs of configsOfNodes) {
    sentBytes += await readMetric(configs, 'odradek_sendfile_bytes_total');
  }
  const isPossible = process.platform === 'linux' && process.env['RECORD'] === undefined;
  const summary = `${(sentBytes / 1e6).toFixed(1)} MB with sendfile`;
  if (sentBytes > 0 === (isPossible && configsOfNodes[0]['odradek.sendfile'])) return summary;
  throw new Error(`unexpectedly ${summary}`);
}
