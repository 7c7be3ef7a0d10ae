create table shipments (order_id text primary key, quantity integer not null);
