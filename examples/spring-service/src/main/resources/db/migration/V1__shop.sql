create table orders (id bigint primary key, product bigint not null, quantity integer not null);
create table bookings (id serial primary key, order_id bigint not null);
create table stock (product bigint primary key, quantity bigint not null);

insert into stock values (1, 1000), (2, 1000), (3, 1000);
