create table orders (
  id bigint generated always as identity primary key,
  customer text not null,
  quantity int not null,
  price_cents int not null
);

create procedure place_orders(count int) language sql as $$
  insert into orders (customer, quantity, price_cents)
  select 'customer-' || floor(random() * 1000), 1 + floor(random() * 5), 100 + floor(random() * 9900)
  from generate_series(1, count)
$$;
