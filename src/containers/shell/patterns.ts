/** Translates globs to the source of a `RegExp`, and splits text into fields. */
import { unsupported } from './process.ts';

const CLASSES: Readonly<Record<string, string>> = {
  alnum: 'A-Za-z0-9',
  alpha: 'A-Za-z',
  blank: ' \t',
  digit: '0-9',
  lower: 'a-z',
  space: ' \t-\r',
  upper: 'A-Z',
};

export function anyOf(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'));
}

export function literalSource(text: string): string {
  return text.replace(/\W/g, '\\$&');
}

/** Replaces classes such as `[:digit:]` with their ranges. */
function withRanges(text: string): string {
  return text.replace(/\[:([a-z]+):\]/g, (all, name: string) => {
    if (!Object.hasOwn(CLASSES, name)) throw unsupported(all);
    return CLASSES[name]!;
  });
}

/** `any` is the source that matches one character. */
export function globSource(glob: string, any: string = '[^]'): string {
  return withRanges(glob).replace(/\\(.)|\[[^\]]+\]|\W/gs, (token, escaped?: string) => {
    if (token === '*' || token === '?') return token === '*' ? `(?:${any})*` : any;
    return /^\[./s.test(token) ? token.replace('[!', '[^') : literalSource(escaped ?? token);
  });
}

/** Returns the sources that match one blank of `IFS`, and one separator. The separator's group is its visible mark. */
export function separatorSources(ifs: string = ' \t\n'): { blank: string; separator: string } {
  const blank = `[${ifs.replace(/\S/g, '')}]`;
  return {
    blank,
    separator: `${blank}*([${literalSource(ifs.replace(/\s/g, ''))}])${blank}*|${blank}+`,
  };
}
