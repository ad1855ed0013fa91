/** Debezium's `converters` setting, of which `TinyIntOneToBooleanConverter` is implemented. */
import type { Problem } from '../../../../data/config.ts';
import { checkPatterns, nameFilter } from '../../../sql/name-patterns.ts';
import { NEEDS_JAVA } from '../../common/other-settings.ts';
import type { MysqlConfig } from '../mysql-config.ts';
import type { Column } from '../schema/table.ts';

const CLASS_NAME =
  /^io\.debezium\.connector\.(binlog|mysql)\.converters\.TinyIntOneToBooleanConverter$/;

function convertersOf({ converters, originals }: MysqlConfig) {
  return converters.map((name) => {
    const option = (key: string): string => originals[`${name}.${key}`]?.trim() ?? '';
    const checker = option('length.checker').toLowerCase() || 'true';
    return { name, type: option('type'), selector: option('selector'), checker };
  });
}

export function checkConverters(config: MysqlConfig): Problem[] {
  return convertersOf(config).flatMap(({ name, type, selector, checker }) => {
    const problem = (text: string): Problem[] => [
      { key: 'converters', message: `${name}.${text}` },
    ];
    if (!CLASS_NAME.test(type))
      return problem(
        `type is "${type}", but Odradek implements only TinyIntOneToBooleanConverter. ${NEEDS_JAVA}`,
      );
    if (checker !== 'true' && checker !== 'false')
      return problem('length.checker must be true or false');
    const reason = checkPatterns(selector);
    return reason === undefined ? [] : problem(`selector is invalid: ${reason}`);
  });
}

/** Returns whether a converter turns a column into a boolean. `id` is its qualified name. */
export function isConvertedToBoolean(column: Column, id: string, config: MysqlConfig): boolean {
  return (
    /^TINYINT( UNSIGNED)?$/.test(column.typeName) &&
    convertersOf(config).some(
      ({ selector, checker }) =>
        (checker === 'false' || column.length === 1) && nameFilter(selector, null)(id),
    )
  );
}
