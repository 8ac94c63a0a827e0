"""Computes a chain of hashes, each of which depends on all earlier ones and on 64 MiB of memory that they rewrite."""

import hashlib
import sys
import time

CELLS = 2**21
steps = int(sys.argv[1])
table = bytearray(hashlib.shake_128(b"godwit").digest(CELLS * 32))
link = bytes(32)
began = time.monotonic()
for percent in range(1, 101):
    for _ in range(steps // 100):
        at = int.from_bytes(link[:4], "little") % CELLS * 32
        link = hashlib.sha256(link + table[at : at + 32]).digest()
        table[at : at + 32] = link
    print(f"{percent} % {link.hex()}", flush=True)
print("result", hashlib.sha256(table).hexdigest())
print(time.monotonic() - began, file=sys.stderr)
