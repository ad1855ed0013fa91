/** The environment variable that carries the URLs of the hosts, separated by commas, to the test processes. */
export const HOSTS_VARIABLE = 'ODRADEK_HOSTS';
