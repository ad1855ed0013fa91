/** Ready-made schemas with the record names, fields, types and keys of Confluent's most used Datagen quickstarts. */

export type Quickstart = { readonly schema: object; readonly keyField: string };

const annotated = (type: string, properties: object): object => ({
  type,
  'arg.properties': properties,
});
const range = (type: string, min: number, max: number): object =>
  annotated(type, { range: { min, max } });
const counter = (type: string, start: number, step: number = 1): object =>
  annotated(type, { iteration: { start, step } });
const pattern = (regex: string): object => annotated('string', { regex });
const oneOf = (...options: string[]): object => annotated('string', { options });

function record(name: string, fields: Readonly<Record<string, object>>): object {
  return {
    type: 'record',
    name,
    fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
  };
}

function quickstart(
  name: string,
  keyField: string,
  fields: Readonly<Record<string, object>>,
): Quickstart {
  return { schema: record(name, fields), keyField };
}

/** Milliseconds since 1970, from February 2017 to February 2018. */
const TIME = range('long', 1_487_715_775_521, 1_519_273_364_600);
const USER = pattern('User_[1-9]');

export const QUICKSTARTS: Readonly<Record<string, Quickstart>> = {
  orders: quickstart('ksql.orders', 'orderid', {
    ordertime: TIME,
    orderid: counter('int', 0),
    itemid: pattern('Item_[1-9][0-9]{0,2}'),
    orderunits: range('double', 0.1, 10),
    address: record('address', {
      city: pattern('City_[1-9]{0,2}'),
      state: pattern('State_[1-9]{0,2}'),
      zipcode: range('long', 10_000, 99_999),
    }),
  }),
  pageviews: quickstart('ksql.pageviews', 'viewtime', {
    viewtime: counter('long', 1, 10),
    userid: USER,
    pageid: pattern('Page_[1-9][0-9]'),
  }),
  ratings: quickstart('ksql.ratings', 'rating_id', {
    rating_id: counter('long', 1),
    user_id: range('int', 1, 20),
    stars: range('int', 1, 5),
    route_id: range('int', 1, 10_000),
    rating_time: counter('long', 1, 12),
    channel: oneOf('web', 'ios', 'iOS', 'iOS-test', 'android'),
    message: oneOf(
      'on time and friendly',
      'the seats were cramped',
      'lost my luggage',
      'would fly again',
    ),
  }),
  stock_trades: quickstart('ksql.StockTrade', 'symbol', {
    side: oneOf('BUY', 'SELL'),
    quantity: range('int', 1, 5000),
    symbol: oneOf('ZBZX', 'ZJZZT', 'ZTEST', 'ZVV', 'ZVZZT', 'ZWZZT', 'ZXZZT'),
    price: range('int', 5, 1000),
    account: oneOf('ABC123', 'LMN456', 'XYZ789'),
    userid: USER,
  }),
  transactions: quickstart('datagen.example.transactions', 'transaction_id', {
    transaction_id: counter('long', 1),
    card_id: range('long', 1, 24),
    user_id: USER,
    purchase_id: counter('long', 0),
    store_id: range('int', 1, 7),
  }),
  users: quickstart('ksql.users', 'userid', {
    registertime: TIME,
    userid: USER,
    regionid: pattern('Region_[1-9]'),
    gender: oneOf('MALE', 'FEMALE', 'OTHER'),
  }),
};
