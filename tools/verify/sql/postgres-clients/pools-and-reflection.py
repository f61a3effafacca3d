"""Prints what asyncpg and SQLAlchemy read from the server that libpq's environment variables name."""

import asyncio
import io

import asyncpg
import sqlalchemy


async def use_pool():
    async with asyncpg.create_pool(min_size=1, max_size=1) as pool:
        print(await pool.fetch("SELECT array_agg(total ORDER BY id) FROM orders WHERE id = ANY($1::bigint[])", [1, 2]))
        print(await pool.fetch("SELECT id FROM orders WHERE ARRAY[id] && $1 ORDER BY id", [1, 2]))
        async with pool.acquire() as connection, connection.transaction():
            cursor = await connection.cursor("SELECT id, total FROM orders ORDER BY id")
            print(await cursor.forward(1), await cursor.fetch(1), await cursor.forward(1000), await cursor.fetch(1))
        for options in ({"format": "binary"}, {"format": "csv", "header": True}):
            for largest in (3, 0):
                output = io.BytesIO()
                query = "SELECT * FROM orders WHERE id <= $1 ORDER BY id"
                print(await pool.copy_from_query(query, largest, output=output, **options), output.getvalue())


def reflect():
    engine = sqlalchemy.create_engine("postgresql+psycopg://")
    metadata = sqlalchemy.MetaData()
    metadata.reflect(engine, views=True)
    with engine.connect() as connection:
        for name, table in sorted(metadata.tables.items()):
            print(name, [(column.name, str(column.type)) for column in table.columns])
            print(connection.execute(sqlalchemy.select(table).order_by(table.c.id)).all())


asyncio.run(use_pool())
reflect()
