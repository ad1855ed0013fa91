// What the last release's manual shows, and today's build breaks on purpose.

/**
 * @typedef {object} IntendedBreak
 * @property {string} check The case of the suite that finds the break.
 * @property {string} title The name or example, as the case prints it.
 * @property {string} failure A part of the failure that the case prints.
 * @property {string} step A part of the upgrade step in docs/operating/upgrading.md.
 */

/** @type {IntendedBreak[]} */
export const INTENDED_BREAKS = [];
