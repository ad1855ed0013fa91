export function sum(numbers: Iterable<number>): number {
  return sumOf(numbers, (number) => number);
}

export function sumOf<Item>(items: Iterable<Item>, measure: (item: Item) => number): number {
  let total = 0;
  for (const item of items) total += measure(item);
  return total;
}
