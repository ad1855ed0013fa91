/** What runs in the broker's process, as the server has written it into the page. */

function metaContent(name: string): string {
  return document.querySelector<HTMLMetaElement>(`meta[name=${name}]`)?.content ?? '';
}

const SERVICES: readonly string[] = metaContent('odradek-services').split(' ');

/** Whether the broker runs with `--testing`, which enables the Testing page. */
export const IS_TESTING_ENABLED: boolean = metaContent('odradek-tested') === 'true';
export const HAS_CONNECT: boolean = SERVICES.includes('connect');
/** Whether the schema registry runs beside the broker. Without it, the console can read schemas but not change them. */
export const HAS_REGISTRY: boolean = SERVICES.includes('schema-registry');
