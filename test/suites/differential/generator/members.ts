/** How a member of any kind of group identifies itself, with the usual mistakes. */
import type { Script } from './script.ts';

export function groupOf(s: Script, member: string): string {
  const own = member.startsWith('S') && s.profile !== 'mixed-groups' ? '~sg' : '~g';
  return s.mostly(own, '~h', '~nogroup', '~g', '');
}

/** Returns the id of a group to describe or delete, which may be of any kind. */
export function anyGroup(s: Script): string {
  return s.profile === 'share' ? shareGroup(s) : s.sometimes(s.group(), '~sg', '~g');
}

export function shareGroup(s: Script): string {
  return s.mostly('~sg', '~g', '~nogroup', '');
}

export function isStatic(s: Script, member: string): boolean {
  return s.habit(`${member} is static`, () => s.chance(0.25));
}

/** M0, C0 and X0 share an instance id, as the successive versions of one application would. */
export function instanceId(s: Script, member: string): string | null {
  return s.mostly(isStatic(s, member) ? `~i${member[1]}` : null, null, '~i0', '~i1');
}

export function memberId(s: Script, member: string): string {
  return s.mostly(`$${member}.id`, '', 'stranger', `$${member}.oldId`);
}

export function memberEpoch(s: Script, member: string): string | number {
  return s.mostly(`$${member}.epoch`, `$${member}.epoch-1`, `$${member}.epoch+1`, -1, 0);
}

/** Returns the topics of a changed subscription, or usually null for no change. */
export function changedTopics(s: Script): readonly string[] | null {
  return s.chance(0.15) ? s.pick(['~a'], ['~b'], ['~a', '~b'], []) : null;
}
