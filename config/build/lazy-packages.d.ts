import type { Plugin } from 'rolldown';

export const findLazyPackages: Plugin;
