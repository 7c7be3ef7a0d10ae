create table inbox (id text primary key);
create table payments (n serial primary key, id text not null);
create table outbox (id text primary key, account text not null);
