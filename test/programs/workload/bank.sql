-- Creates the bank of ../load/mariadb.ts. The caller sets @accounts. Each account takes about 1 KiB.
create database bank;
use bank;
create table accounts (id int primary key, balance bigint not null, notes varchar(960) not null);
create table transfers (client int, serial int, payer int, payee int, amount int, primary key (client, serial));
insert into accounts select seq, 0, repeat(md5(seq), 30) from seq_0_to_1000000 where seq < @accounts;
create user teller;
grant all on bank.* to teller;
