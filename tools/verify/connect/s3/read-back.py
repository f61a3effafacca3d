"""Reads what the file sinks wrote with software by others. See read-back.ts for the commands."""
import datetime
import decimal
import json
import os
import sys

import duckdb
import fastavro
import pyarrow.fs
import pyarrow.parquet


def plain(value):
    """The same JSON for a value, whichever library has read it."""
    if isinstance(value, dict):
        return {str(key): plain(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [plain(item) for item in value]
    if isinstance(value, bytes):
        return value.hex()
    if isinstance(value, datetime.datetime):
        return value.replace(tzinfo=None).isoformat(timespec="milliseconds")
    if isinstance(value, datetime.time):
        return value.replace(tzinfo=None).isoformat(timespec="milliseconds")
    if isinstance(value, decimal.Decimal):
        return format(value, "f")
    if isinstance(value, datetime.date) or (isinstance(value, int) and abs(value) > 2**53):
        return str(value)
    return value


def download(source, target):
    store = pyarrow.fs.S3FileSystem(
        endpoint_override=os.environ["AWS_ENDPOINT_URL"],
        access_key=os.environ["AWS_ACCESS_KEY_ID"],
        secret_key=os.environ["AWS_SECRET_ACCESS_KEY"],
        region="us-east-1",
    )
    for entry in store.get_file_info(pyarrow.fs.FileSelector(source, recursive=True)):
        if entry.is_file:
            path = target + entry.path[len(source) :]
            os.makedirs(os.path.dirname(path), exist_ok=True)
            with store.open_input_file(entry.path) as remote, open(path, "wb") as local:
                local.write(remote.read())


def read(command, argument):
    if command == "duckdb":
        result = duckdb.connect(config={"autoinstall_known_extensions": False}).sql(argument)
        return result.to_arrow_table().to_pylist(maps_as_pydicts="strict")
    if command == "pyarrow":
        return pyarrow.parquet.ParquetFile(argument).read().to_pylist(maps_as_pydicts="strict")
    with open(argument, "rb") as file:
        return list(fastavro.reader(file))


if sys.argv[1] == "download":
    download(*sys.argv[2:])
else:
    json.dump([plain(read(*request)) for request in json.load(sys.stdin)], sys.stdout)
