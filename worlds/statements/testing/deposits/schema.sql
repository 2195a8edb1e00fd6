CREATE TABLE sessions (token varchar(64) PRIMARY KEY);
CREATE TABLE accounts (id bigint PRIMARY KEY, balance int);
CREATE TABLE deposits (account bigint, number int, PRIMARY KEY (account, number));
