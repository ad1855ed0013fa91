/**
 * Returns a function that tells how many milliseconds a zone's clocks are ahead of UTC at a time.
 * @throws {RangeError} If the time zone database does not have the name.
 */
export function zoneOffsets(timeZone: string): (timeMs: number) => number {
  const format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  return (timeMs) => {
    const [, sign, hours = 0, minutes = 0, seconds = 0] =
      /GMT([+-])(\d+):(\d+)(?::(\d+))?/.exec(format.format(timeMs)) ?? [];
    return (
      (sign === '-' ? -1000 : 1000) *
      (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds))
    );
  };
}
