/**
 * Finds the ACLs that match each filter of a request, without comparing every filter with every ACL. The ACLs are grouped
 * by a field when a filter first names that field, and each group by the filter's next field. Later filters reuse the groups.
 */
import { getOrMake } from '../../../base/collections/maps.ts';
import {
  AclOperation,
  AclPermissionType,
  PatternType,
  ResourceType,
  WILDCARD,
} from '../../../protocol/acl.ts';
import { type AclBinding, type AclFilter, matchesFilter } from './acl.ts';
import type { AclImage } from './image.ts';

type Field = keyof AclBinding;
type Value = AclBinding[Field];

/** ACLs that agree in some fields, by their positions in the list of all. */
type Group = { readonly positions: number[]; parts: Map<Field, Map<Value, Group>> | null };

/** A group of this size is cheaper to scan than to divide. */
const SCANNED_COUNT_MAX = 8;

function newGroup(): Group {
  return { positions: [], parts: null };
}

export class AclSearch {
  private readonly acls: readonly AclImage[];
  private readonly all: Group;
  private prefixLengths: ReadonlySet<number> | null = null;

  constructor(acls: Iterable<AclImage>) {
    this.acls = [...acls];
    this.all = { positions: [...this.acls.keys()], parts: null };
  }

  /** Returns the matching ACLs in their original order. */
  find(filter: AclFilter): AclImage[] {
    const positions = new Set<number>();
    for (const group of this.groupsByPattern(filter)) {
      for (const position of this.narrowByOtherFields(group, filter).positions) {
        if (matchesFilter(this.acls[position]!, filter)) positions.add(position);
      }
    }
    return [...positions].sort((a, b) => a - b).map((position) => this.acls[position]!);
  }

  private groupsByPattern({ resourceNameFilter: name, patternTypeFilter }: AclFilter): Group[] {
    const { ANY, MATCH, LITERAL, PREFIXED } = PatternType;
    const groupOf = (resourceName: string | null, patternType: number): Group => {
      const named = this.narrow(this.all, 'resourceName', resourceName, null);
      return this.narrow(named, 'patternType', patternType, ANY);
    };
    if (patternTypeFilter !== MATCH) return [groupOf(name, patternTypeFilter)];
    if (name === null) return [this.all];
    this.prefixLengths ??= new Set(
      this.acls.filter((it) => it.patternType === PREFIXED).map((it) => it.resourceName.length),
    );
    const groups = [groupOf(name, LITERAL), groupOf(WILDCARD, LITERAL)];
    for (let length = 0; length <= name.length; length++) {
      if (this.prefixLengths.has(length)) groups.push(groupOf(name.slice(0, length), PREFIXED));
    }
    return groups;
  }

  private narrowByOtherFields(group: Group, filter: AclFilter): Group {
    let rest = this.narrow(group, 'principal', filter.principalFilter, null);
    rest = this.narrow(rest, 'host', filter.hostFilter, null);
    rest = this.narrow(rest, 'resourceType', filter.resourceTypeFilter, ResourceType.ANY);
    rest = this.narrow(rest, 'operation', filter.operation, AclOperation.ANY);
    return this.narrow(rest, 'permissionType', filter.permissionType, AclPermissionType.ANY);
  }

  /** Returns a group with at least those ACLs of `group` that have the value. `any` is the value that matches all. */
  private narrow(group: Group, field: Field, value: Value | null, any: Value | null): Group {
    if (value === any || group.positions.length <= SCANNED_COUNT_MAX) return group;
    group.parts ??= new Map();
    return getOrMake(group.parts, field, () => this.divide(group, field)).get(value!) ?? newGroup();
  }

  private divide({ positions }: Group, field: Field): Map<Value, Group> {
    const parts = new Map<Value, Group>();
    for (const position of positions) {
      getOrMake(parts, this.acls[position]![field], newGroup).positions.push(position);
    }
    return parts;
  }
}
