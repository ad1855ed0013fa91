/** The scripts of a replaced container start no process, so they differ from the image's. Modules must find the same steps. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { IMAGE_SCRIPTS } from '../../../src/containers/shell/image-scripts.ts';

const DIRECTORY = '/etc/confluent/docker/';
const IN_IMAGE = new URL(`../../../docker/root${DIRECTORY}`, import.meta.url);

it.each(readdirSync(IN_IMAGE))(
  "a replaced container's %s calls the same scripts as the image's",
  (name) => {
    const stepsOf = (text: string) => text.match(/\/etc\/confluent\/\S+\w/g);
    expect(stepsOf(IMAGE_SCRIPTS.get(DIRECTORY + name)!)).toEqual(
      stepsOf(readFileSync(new URL(name, IN_IMAGE), 'utf8')),
    );
  },
);
