/** Lets a user declare that an image of another name, such as a company's own build, is one that Odradek replaces. */
import { UserError } from '../../base/user-error.ts';
import { entriesOf } from './container-listeners.ts';
import { DEBEZIUM_KAFKA, findImage, type Image, splitReference } from './images.ts';

export const ALIASES_VARIABLE = 'ODRADEK_IMAGE_ALIASES';
export const DECLARE_OWN_IMAGE: string = `Declare a Kafka image of your own in ${ALIASES_VARIABLE}`;

/** The known image for each declared one. A key without a tag stands for all tags of its repository. */
export type ImageAliases = ReadonlyMap<string, string>;

/** Parses `OWN=KNOWN,…`. */
export function parseImageAliases(text: string | undefined): ImageAliases {
  const entries = entriesOf(text).map((entry): [string, string] => {
    const [, own, known = ''] = /^([^=\s]+)\s*=\s*([^=\s]+)$/.exec(entry) ?? [];
    if (own !== undefined && (findImage(known) !== null || DEBEZIUM_KAFKA.test(known)))
      return [own, known];
    const problem = own === undefined ? 'is invalid' : 'names no image that Odradek replaces';
    throw new UserError(
      `${ALIASES_VARIABLE}: "${entry}" ${problem}: expected OWN=KNOWN, such as acme/broker=apache/kafka:3.9`,
    );
  });
  return new Map(entries);
}

export function findAlias(aliases: ImageAliases, name: string): string | undefined {
  const { repository, tag } = splitReference(name);
  return aliases.get(name) ?? aliases.get(`${repository}:${tag}`) ?? aliases.get(repository);
}

/** Like `findImage`, but also for a declared image. */
export function findDeclaredImage(aliases: ImageAliases, name: string): Image | null {
  const alias = findAlias(aliases, name);
  const image = findImage(alias ?? name);
  return image === null || alias === undefined ? image : { ...image, declaredName: name };
}

/** Returns the name by which the user and Docker know an image. */
export function referenceOf({ name, declaredName }: Image): string {
  return declaredName ?? name;
}

export function aliasAdvice(name: string): string {
  const { repository } = splitReference(name);
  return `If it behaves like a known image, declare that, as in ${ALIASES_VARIABLE}=${repository}=apache/kafka`;
}
