import { expect, it } from 'vitest';
import { findLikelyTypo } from '../../src/base/text/likely-typo.ts';

it.each([
  ['ordres', 'orders'],
  ['roders', 'orders'],
  ['order', 'orders'],
  ['ordders', 'orders'],
  ['ordars', 'orders'],
  ['Orders', 'orders'],
  ['order_events', 'order-events'],
  ['orderevents', 'orderEvents'],
  ['orders1', 'orders-1'],
  ['ordres-value', 'orders-value'],
  ['orders-vaule', 'orders-value'],
  ['shop.paymnets.v2', 'shop.payments.v2'],
  ['order-craeted', 'order-created'],
  ['order-creatd', 'order-created'],
  ['order-shiped', 'order-shipped'],
  ['ordres.DLT', 'orders.DLT'],
])('takes %s for a misspelling of %s', (name, meant) => {
  expect(findLikelyTypo(name, ['invoices', meant])).toBe(meant);
});

it.each([
  ['orders', 'orders'],
  ['orders-2', 'orders-1'],
  ['orders-10001', 'orders-10010'],
  ['orders2', 'orders'],
  ['shard-1-2', 'shard-12'],
  ['orders-b', 'orders-a'],
  ['ordersB', 'orders'],
  ['topicb', 'topica'],
  ['orders-us', 'orders-uk'],
  ['orders-east', 'orders-west'],
  ['orders-key', 'orders-value'],
  ['invalid-orders', 'valid-orders'],
  ['async-jobs', 'sync-jobs'],
  ['mail-sent', 'mail-send'],
  ['order-created', 'order-create'],
  ['UserUpdate', 'UserUpdated'],
  ['order-packed', 'order-picked'],
  ['orders-parked', 'orders-packed'],
  ['orders-3fa9c1', 'orders-3fa9d1'],
  ['orders.DLT', 'orders'],
  ['customer-notifications-dlq', 'customer-notifications'],
  ['orders-dlq', 'orders-dlt'],
  ['orders-retry', 'orders'],
  ['orders-retry-2000', 'orders-retry-1000'],
  ['_', '-'],
])('takes %s beside %s for a deliberate name', (name, other) => {
  expect(findLikelyTypo(name, [other])).toBeNull();
});
