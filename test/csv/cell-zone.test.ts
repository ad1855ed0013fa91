/** The instants of local times. The expected values are those of Python's `zoneinfo`. */
import { expect, it } from 'vitest';
import { openCellZone } from '../../src/csv/cell-zone.ts';

it.each([
  [
    'Europe/Berlin',
    '2026-03-29',
    {
      '01:59:59': '03-29T00:59:59',
      '02:00:00': null,
      '03:00:00': '03-29T01:00:00',
      '00:30:00.250': '03-28T23:30:00.250',
    },
  ],
  [
    'Europe/Berlin',
    '2026-10-25',
    { '01:59:59': '10-24T23:59:59', '02:59:59': null, '03:00:00': '10-25T02:00:00' },
  ],
  [
    'Australia/Lord_Howe',
    '2026-04-05',
    { '01:29:59': '04-04T14:29:59', '01:30:00': null, '02:00:00': '04-04T15:30:00' },
  ],
  ['America/Santiago', '2026-04-04', { '22:59:59': '04-05T01:59:59', '23:00:00': null }],
  ['Pacific/Apia', '2011-12-30', { '00:00:00': null, '23:59:59': null }],
  ['Africa/Monrovia', '1970-06-01', { '23:30:00': '06-02T00:14:30' }],
])('in %s, each time of %s has its own offset', (name, date, instants) => {
  const zone = openCellZone(name);
  for (const [time, instant] of Object.entries(instants))
    expect(zone(`${date}T${time}`), time).toBe(instant && `${date.slice(0, 5)}${instant}Z`);
});
