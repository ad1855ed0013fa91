/**
 * Ready-made schemas with the record names, fields, types and keys of Confluent's Datagen quickstarts. The names,
 * addresses and other sample values are Odradek's own.
 */

import { CITIES, FIRST_NAMES, IP_ADDRESS, LAST_NAMES, STATE_CODES } from './sample-values.ts';
import { SCENARIO_QUICKSTARTS } from './scenario-quickstarts.ts';
import {
  annotated,
  counter,
  cycle,
  oneOf,
  pattern,
  type Quickstart,
  quickstart,
  range,
  record,
  scattered,
  table,
} from './schema-builders.ts';

/** Milliseconds since 1970, from February 2017 to February 2018. */
const TIME = range('long', 1_487_715_775_521, 1_519_273_364_600);
const USER = pattern('User_[1-9]');
const USER_FIELDS = {
  registertime: TIME,
  userid: USER,
  regionid: pattern('Region_[1-9]'),
  gender: oneOf('MALE', 'FEMALE', 'OTHER'),
};
const HTTP_STATUSES = [200, 302, 404, 405, 406, 407];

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
  users: quickstart('ksql.users', 'userid', USER_FIELDS),
  users_: quickstart('ksql.users', 'userid', {
    ...USER_FIELDS,
    interests: {
      items: 'string',
      ...annotated('array', {
        options: [
          ['Game', 'News'],
          ['Game', 'Sport'],
          ['News', 'Movies'],
          ['News', 'Travel'],
        ],
      }),
    },
    contactinfo: {
      values: 'string',
      ...annotated('map', {
        options: CITIES.map((city, at) => ({
          phone: `202555010${at}`,
          city,
          state: STATE_CODES[at],
          zipcode: `1000${at}`,
        })),
      }),
    },
  }),
  clickstream: quickstart('clickstream.events', 'ip', {
    ip: IP_ADDRESS,
    userid: range('int', -1, 40),
    remote_user: oneOf('-'),
    time: counter('string', 1, 10),
    _time: counter('long', 1, 10),
    request: pattern('GET /(index|site/login|site/user_status)\\.html HTTP/1\\.1'),
    status: oneOf(...HTTP_STATUSES.map(String)),
    bytes: pattern('[1-9][0-9]{2,4}'),
    referrer: oneOf('-'),
    agent: oneOf('Mozilla/5.0 (X11; Linux x86_64)', 'Mozilla/5.0 (compatible; ExampleBot/1.0)'),
  }),
  clickstream_codes: {
    keyField: 'code',
    schema: table('clickstream.codes', HTTP_STATUSES.length, {
      code: ['int', (row) => HTTP_STATUSES[row]],
      definition: cycle([
        'Successful',
        'Redirect',
        'Page not found',
        'Method not allowed',
        'Not acceptable',
        'Proxy authentication required',
      ]),
    }),
  },
  clickstream_users: quickstart('clickstream.users', 'user_id', {
    user_id: counter('int', 1),
    username: pattern('(ada|ben|cleo|dev|eli|fay)_[1-3]'),
    registered_at: range('long', 1_407_645_330_000, 1_502_339_792_000),
    first_name: oneOf(...FIRST_NAMES),
    last_name: oneOf(...LAST_NAMES),
    city: oneOf(...CITIES),
    level: oneOf('Gold', 'Silver', 'Platinum'),
  }),
  inventory: quickstart('ksql.inventory', 'id', {
    id: counter('long', 0),
    quantity: counter('long', 0),
    productid: counter('long', 0),
  }),
  product: quickstart('ksql.product', 'id', {
    id: counter('long', 0),
    name: counter('string', 0),
    description: counter('string', 0),
    price: counter('double', 0),
  }),
  purchases: quickstart('datagen.example.purchase', 'id', {
    id: counter('long', 0),
    item_type: oneOf('backpack', 'candle', 'kettle', 'lamp', 'notebook', 'pillow', 'umbrella'),
    quantity: range('long', 1, 10),
    price_per_unit: { logicalType: 'decimal', precision: 4, scale: 2, ...range('bytes', 10, 50) },
  }),
  stores: {
    keyField: 'store_id',
    schema: table('datagen.example.stores', CITIES.length, {
      store_id: ['int', (row) => row + 1],
      city: cycle(CITIES),
      state: cycle(STATE_CODES),
    }),
  },
  credit_cards: {
    keyField: 'card_id',
    schema: table('datagen.example.users', 24, {
      card_id: ['int', (row) => row + 1],
      card_number: ['long', (row) => 4_000_000_000_000_000 + row * 1001],
      cvv: scattered(100, 1000),
      expiration_date: cycle(['03/29', '06/30', '09/31', '12/32']),
    }),
  },
  ...SCENARIO_QUICKSTARTS,
};
