"""Keeps as many MiB in a memory-backed volume as the file $TARGET says."""
import os
import pathlib
import time

with open('/spool/queue', 'wb') as queue:
    while True:
        wanted = int(pathlib.Path(os.environ['TARGET']).read_text()) << 20
        while queue.tell() < wanted:
            queue.write(b'x' * 65536)
        time.sleep(1)
