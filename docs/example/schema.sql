-- The job runs again whenever this file changes, so each statement has to be repeatable.
create table if not exists notes (id serial primary key, body text not null);
