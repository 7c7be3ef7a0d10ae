CREATE TABLE prices (product text PRIMARY KEY, cents integer NOT NULL);
CREATE TABLE invoices (id text PRIMARY KEY, cents integer NOT NULL);

INSERT INTO prices VALUES ('tea', 350), ('coffee', 420), ('cocoa', 390);
