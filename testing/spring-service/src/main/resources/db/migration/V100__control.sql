create table invoice (id bigint primary key, version integer not null, order_id bigint not null);
create sequence invoice_ids;

create table parcel (id bigint primary key, order_id bigint not null);
create table parcel_ids (sequence_name varchar(255) primary key, next_val bigint);
