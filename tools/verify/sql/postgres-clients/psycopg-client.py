"""Prints what psycopg returns. The environment names the server."""
import datetime as dt
from decimal import Decimal

import psycopg
from psycopg.types import TypeInfo

JOIN = """SELECT c.name, o.id, o.total * %s AS scaled FROM orders o JOIN customers c ON c.id = o.customer_id
  WHERE o.total > %s AND o.placed < %s AND c.name <> %s AND c.id = ANY(%s) AND (o.due >= %s OR c.active = %s)
  ORDER BY o.id LIMIT %s"""
ARGUMENTS = (2, Decimal("-0.5"), dt.datetime(2025, 1, 1, tzinfo=dt.timezone.utc), "'; --", [1, 2], dt.date(2024, 1, 1), True, 5)
VALUES = (1, 2**40, 1.5, Decimal("-1234567.000890"), "žluť", True, b"\x00\xff", dt.date(1999, 1, 2), dt.time(1, 2, 3, 4),
          dt.datetime(1969, 12, 31, 23, 59, 59, 999999), ["a", None, 'b"'])


def show(cursor):
    print([(column.name, column.type_code) for column in cursor.description])
    for row in cursor.fetchall():
        print(row)


with psycopg.connect() as connection:
    for binary in (False, True):
        cursor = connection.cursor(binary=binary)
        for name in ("customers", "orders", "revenue", "details"):
            show(cursor.execute(f"SELECT * FROM {name} ORDER BY id"))
        # From the sixth execution on, the statement is prepared.
        for _ in range(7):
            show(cursor.execute(JOIN, ARGUMENTS))
        for value in VALUES:
            print(cursor.execute("SELECT %b" if binary else "SELECT %t", [value]).fetchall())
    with connection.cursor("named") as cursor:
        cursor.execute("SELECT id FROM orders WHERE id > %s ORDER BY id", [1])
        print(cursor.fetchmany(2), cursor.fetchall())
    for sql in ("SELECT 1 / (id - 1) FROM customers", "SELECT nothing FROM orders", "SELECT * FROM nothing", "SELECT 1 +"):
        try:
            with connection.transaction():
                connection.execute(sql)
        except psycopg.Error as error:
            print(type(error).__name__, connection.info.transaction_status.name)
    connection.rollback()
    with connection.pipeline():
        cursors = [connection.execute("SELECT name FROM revenue WHERE id = %s", [id]) for id in (1, 2, 4)]
    print([cursor.fetchall() for cursor in cursors])
    print(TypeInfo.fetch(connection, "int8").array_oid)
