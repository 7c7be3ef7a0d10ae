create table accounts (id text primary key, balance integer not null);
create table payments (id text primary key, account text not null references accounts, amount integer not null);
create table outbox (sequence serial primary key, key text not null, value text not null);

insert into accounts select 'a' || n, 100000 from generate_series(0, 7) as n;
