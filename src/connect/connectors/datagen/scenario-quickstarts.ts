/** The quickstarts that model a business, mostly as several topics whose ids join. */
import { FIRST_NAMES, IP_ADDRESS, LAST_NAMES, STATE_CODES } from './sample-values.ts';
import {
  annotated,
  counter,
  cycle,
  date,
  oneOf,
  pattern,
  type Quickstart,
  quickstart,
  range,
  record,
  scattered,
  table,
  timestamp,
} from './schema-builders.ts';

const YEAR_2021_MS = 1_609_459_200_000;
const EVERY_100_S = timestamp(counter('long', YEAR_2021_MS, 100_000));
const DAY = date(range('int', 18_000, 19_000));
const FULL_NAME = pattern(`(${FIRST_NAMES.join('|')}) (${LAST_NAMES.join('|')})`);
const VEHICLE_ID = range('int', 1000, 9999);
const EMPLOYEE_ID = range('int', 1000, 1100);
const STORE_ID = range('int', 1, 10);
const INSURED_COUNT = 150;
const SHOE_COUNT = 600;
const SHOPPER_COUNT = 300;

const NAMES = { first_name: cycle(FIRST_NAMES), last_name: cycle(LAST_NAMES) };
const EMAIL = ['string', (row: number): string => `person${row}@example.com`] as const;
const uuidOf = (kind: number, row: number): string =>
  `0000000${kind}-0000-4000-8000-${String(row).padStart(12, '0')}`;
const SHOE_ID = oneOf(...Array.from({ length: SHOE_COUNT }, (_, row) => uuidOf(1, row)));
const SHOPPER_ID = oneOf(...Array.from({ length: SHOPPER_COUNT }, (_, row) => uuidOf(2, row)));
const endpoint = (name: string): object =>
  record(name, { ip: IP_ADDRESS, port: range('int', 10_000, 65_536) });

const unitCentsOf = (row: number): number => 199 + ((row * 7919) % 2300);
const ORDER_LINE = table('order_line', 100, {
  product_id: ['int', (row) => row + 1],
  category: cycle(['pizza', 'calzone', 'salad', 'dessert', 'wings']),
  quantity: ['int', (row) => 1 + (row % 4)],
  unit_price: ['double', (row) => unitCentsOf(row) / 100],
  net_price: ['double', (row) => ((1 + (row % 4)) * unitCentsOf(row)) / 100],
});

export const SCENARIO_QUICKSTARTS: Readonly<Record<string, Quickstart>> = {
  campaign_finance: quickstart('datagen.campaign_finance', 'candidate_id', {
    time: range('long', 1_587_715_775_521, 1_619_273_364_600),
    candidate_id: pattern('[A-Z][1-9]{8}'),
    party_affiliation: oneOf('REP', 'DEM', 'IND'),
    contribution: range('int', 20, 3500),
  }),
  device_information: quickstart('device_information.device_information', 'device_ip', {
    device_ip: IP_ADDRESS,
    mac_address: pattern('02(-[0-9A-F]{2}){5}'),
    owner: FULL_NAME,
  }),
  fleet_mgmt_description: quickstart('fleet_mgmt.fleet_mgmt_description', 'vehicle_id', {
    vehicle_id: VEHICLE_ID,
    driver_name: FULL_NAME,
    license_plate: pattern('[A-Z]{2}[0-9]{6}[A-Z]'),
  }),
  fleet_mgmt_location: quickstart('fleet_mgmt.fleet_mgmt_location', 'vehicle_id', {
    vehicle_id: VEHICLE_ID,
    location: record('location', {
      latitude: range('double', 37.3, 37.5),
      longitude: range('double', -122.2, -122),
    }),
    ts: EVERY_100_S,
  }),
  fleet_mgmt_sensors: quickstart('fleet_mgmt.fleet_mgmt_sensors', 'vehicle_id', {
    vehicle_id: VEHICLE_ID,
    engine_temperature: range('int', 150, 250),
    average_rpm: range('int', 1800, 5000),
  }),
  gaming_games: quickstart('gaming.gaming_games', 'id', {
    id: range('int', 1000, 5000),
    room_name: pattern('(Arcade|Survival|Classic) -- (Rookie|Skilled|Expert)'),
    created_date: EVERY_100_S,
  }),
  gaming_player_activity: quickstart('gaming.gaming_player_activity', 'player_id', {
    player_id: range('int', 1001, 1101),
    game_room_id: range('int', 1000, 5000),
    points: range('int', 10, 500),
    coordinates: pattern('\\[[0-9]{2},[0-9]{2}\\]'),
  }),
  gaming_players: {
    keyField: 'player_id',
    schema: table('gaming.gaming_players', 100, {
      player_id: ['int', (row) => 1001 + row],
      player_name: ['string', (row) => `${NAMES.first_name[1](row)} ${NAMES.last_name[1](row)}`],
      ip: ['string', (row) => `203.0.113.${row + 1}`],
    }),
  },
  insurance_customer_activity: quickstart('insurance.insurance_customer_activity', 'activity_id', {
    activity_id: counter('int', 1),
    customer_id: range('int', 1, INSURED_COUNT + 1),
    activity_type: oneOf('web_open', 'mobile_open', 'new_account'),
    propensity_to_churn: range('double', 0.01, 1),
    ip_address: IP_ADDRESS,
  }),
  insurance_customers: {
    keyField: 'customer_id',
    schema: table('insurance.insurance_customers', INSURED_COUNT, {
      customer_id: ['int', (row) => row + 1],
      ...NAMES,
      email: EMAIL,
      gender: cycle(['Female', 'Male']),
      income: scattered(20_000, 500_000),
      fico: scattered(300, 850),
      years_active: scattered(1, 40),
    }),
  },
  insurance_offers: {
    keyField: 'offer_id',
    schema: table('insurance.insurance_offers', 5, {
      offer_id: ['int', (row) => row + 1],
      offer_name: cycle([
        'new_home_policy',
        'new_auto_policy',
        'discount_existing',
        'safe_driver_program',
        'no_offer',
      ]),
      offer_url: ['string', (row) => `https://example.com/offers/${row + 1}`],
    }),
  },
  payroll_bonus: quickstart('payroll.payroll_bonus', 'employee_id', {
    employee_id: EMPLOYEE_ID,
    bonus: range('int', 10, 50),
    ts: timestamp(range('long', YEAR_2021_MS, 1_640_995_199_000)),
  }),
  payroll_employee: {
    keyField: 'employee_id',
    schema: table('payroll.payroll_employee', 100, {
      employee_id: ['int', (row) => 1000 + row],
      ...NAMES,
      age: scattered(18, 65),
      ssn: ['string', (row) => `000-00-${1000 + row}`],
      hourly_rate: scattered(8, 25),
      gender: cycle(['female', 'male']),
      email: EMAIL,
    }),
  },
  payroll_employee_location: quickstart('payroll.payroll_employee_location', 'employee_id', {
    employee_id: EMPLOYEE_ID,
    lab: pattern('lab-[0-9]'),
    department_id: range('int', 1, 10),
    arrival_date: DAY,
  }),
  pizza_orders: quickstart('pizza_orders.pizza_orders', 'store_id', {
    store_id: STORE_ID,
    store_order_id: counter('int', 1000),
    coupon_code: range('int', 1000, 2000),
    date: DAY,
    status: oneOf('accepted'),
    order_lines: { items: ORDER_LINE, ...annotated('array', { length: { min: 1, max: 5 } }) },
  }),
  pizza_orders_cancelled: quickstart('pizza_orders.pizza_orders_cancelled', 'store_id', {
    store_id: STORE_ID,
    store_order_id: counter('int', 1001, 2),
    date: DAY,
    status: oneOf('cancelled'),
  }),
  pizza_orders_completed: quickstart('pizza_orders.pizza_orders_completed', 'store_id', {
    store_id: STORE_ID,
    store_order_id: counter('int', 1000, 2),
    date: DAY,
    status: oneOf('completed'),
    rack_time_secs: range('int', 130, 230),
    order_delivery_time_secs: range('int', 1100, 2000),
  }),
  shoe_clickstream: quickstart('shoes.shoe_clickstream', 'product_id', {
    product_id: SHOE_ID,
    user_id: SHOPPER_ID,
    view_time: range('int', 10, 120),
    page_url: pattern('https://example\\.com/product/[a-z]{5}'),
    ip: IP_ADDRESS,
    ts: timestamp(counter('long', 1_609_457_200_000, 10_000)),
  }),
  shoe_customers: {
    keyField: 'id',
    schema: table('shoes.shoe_customers', SHOPPER_COUNT, {
      id: ['string', (row) => uuidOf(2, row)],
      ...NAMES,
      email: EMAIL,
      phone: ['string', (row) => `202-555-0${100 + (row % 100)}`],
      street_address: ['string', (row) => `${row + 1} Main Street`],
      state: cycle(STATE_CODES),
      zip_code: ['string', (row) => String(10_000 + row * 211)],
      country: cycle(['United States']),
      country_code: cycle(['US']),
    }),
  },
  shoe_orders: quickstart('shoes.shoe_orders', 'order_id', {
    order_id: counter('int', 1000),
    product_id: SHOE_ID,
    customer_id: SHOPPER_ID,
    ts: EVERY_100_S,
  }),
  shoes: {
    keyField: 'id',
    schema: table('shoes.shoe_product', SHOE_COUNT, {
      id: ['string', (row) => uuidOf(1, row)],
      brand: cycle(LAST_NAMES.map((name) => `${name} Footwear`)),
      name: ['string', (row) => `Runner ${row + 1}`],
      sale_price: scattered(2000, 20_000),
      rating: ['double', (row) => ((row * 7) % 51) / 10],
    }),
  },
  siem_logs: quickstart('siem_logs.siem_logs', 'hostname', {
    hostname: IP_ADDRESS,
    action: oneOf('allow', 'deny'),
    l4: oneOf('tcp'),
    access_group: pattern('group-[1-4]|admin'),
    source: endpoint('source'),
    destination: endpoint('destination'),
  }),
  syslog_logs: quickstart('syslogs.syslog_logs', 'host', {
    name: pattern('[a-zA-Z]{5,8}'),
    type: oneOf('RFC5424', 'RFC3164', 'CEF', 'UNKNOWN'),
    message: pattern('[a-z ]{10,15}'),
    host: pattern('192\\.0\\.2\\.1[0-9]'),
    version: oneOf('3.25.1'),
    tag: oneOf('.source.s_src'),
    level: range('int', 0, 191),
    facility: oneOf('syslog', 'authpriv', 'cron'),
    severity: range('int', 0, 8),
    appName: pattern('[A-Z]{5,8}'),
    remoteAddress: IP_ADDRESS,
    rawMessage: pattern('[a-z ]{10,15}'),
    processId: pattern('[1-9][0-9]{6}'),
    messageId: pattern('[1-9][0-9]{2}'),
    deviceVendor: pattern('[a-z]{5}'),
    deviceProduct: pattern('[a-z]{5}'),
    deviceVersion: pattern('[1-5]\\.0'),
    ts: counter('long', YEAR_2021_MS, 100),
  }),
};
