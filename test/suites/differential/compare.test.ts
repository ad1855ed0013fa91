import { describe, expect, it } from 'vitest';
import { compareResponses } from './compare.ts';

const differences = (kafka: object, odradek: object) =>
  compareResponses({ kafka: { ...kafka }, odradek: { ...odradek } }).map((it) => [
    it.path,
    it.kafka,
    it.odradek,
  ]);
const partition = (partitionIndex: number, errorCode = 'NONE', offset = 0) => ({
  partitionIndex,
  errorCode,
  offset,
});
const topic = (name: string, ...partitions: object[]) => ({ name, partitions });

describe('the comparison of two responses', () => {
  it('ignores texts, the order of keyed lists, and how partitions are divided among entries', () => {
    const kafka = {
      errorMessage: 'a',
      topics: [topic('a', partition(0), partition(1)), topic('b', partition(0))],
    };
    const topics = [
      topic('a', partition(1)),
      topic('b', partition(0)),
      topic('a', partition(0)),
      topic('c'),
    ];
    expect(differences(kafka, { errorMessage: null, topics })).toEqual([]);
  });

  it('finds a value in the element with the same key', () => {
    const kafka = { topics: [topic('a', partition(0), partition(1, 'NONE', 5))] };
    const odradek = { topics: [topic('a', partition(1), partition(0, 'NONE', 5))] };
    expect(differences(kafka, odradek)).toEqual([
      ['topics.partitions.offset', 0, 5],
      ['topics.partitions.offset', 5, 0],
    ]);
  });

  it('reports only the error code of a struct in which that differs', () => {
    expect(differences(partition(0, 'NONE', 1), partition(0, 'CORRUPT_MESSAGE', -1))).toEqual([
      ['errorCode', 'NONE', 'CORRUPT_MESSAGE'],
    ]);
  });

  it('reports each missing or repeated element, and still compares the others', () => {
    const kafka = { topics: [topic('a', partition(0), partition(1), partition(2))] };
    const odradek = { topics: [topic('a', partition(0), partition(0), partition(2, 'NONE', 7))] };
    expect(differences(kafka, odradek)).toEqual([
      ['topics.partitions', undefined, partition(0)],
      ['topics.partitions', partition(1), undefined],
      ['topics.partitions.offset', 0, 7],
    ]);
  });

  it.each([
    ['replicaNodes', [1, 2]],
    ['records', [{ baseOffset: 0 }, { baseOffset: 1 }]],
    ['results', [{ errorCode: 'NONE' }, { errorCode: 'INVALID_REQUEST' }]],
  ])('requires the order of %s', (key, list: unknown[]) => {
    expect(differences({ [key]: list }, { [key]: list.toReversed() })).not.toEqual([]);
  });

  it('tells null from an empty list, and a response from none', () => {
    expect(differences({ list: null }, { list: [] })).toEqual([['list', null, []]]);
    expect(differences({ outcome: 'no response' }, {})).toEqual([
      ['outcome', 'no response', 'response'],
    ]);
  });
});
