create table accounts (id text primary key);
insert into accounts values ('a1');
