create table accounts (id text primary key, balance int not null default 0);
insert into accounts (id) values ('a0'), ('a1');
create table orders (id text primary key, account text not null);
create table bookings (slot text not null, id text not null);
create table outbox (position serial primary key, id text not null);
