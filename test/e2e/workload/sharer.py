"""Counts in shared memory of each kind and into /numbers, and ends as soon as a page is not as it was left."""

import ctypes, mmap, os, time

PAGES = 9_000
libc = ctypes.CDLL(None)
libc.shmat.restype = ctypes.c_void_p
size = PAGES * 4096
in_file = os.open("/dev/shm/counts", os.O_RDWR | os.O_CREAT)
os.ftruncate(in_file, size // 8)
system_v = (ctypes.c_char * (size // 8)).from_address(libc.shmat(libc.shmget(0, size // 8, 0o600), None, 0))
areas = [memoryview(one).cast("B").cast("q") for one in (mmap.mmap(-1, size), mmap.mmap(in_file, size // 8), system_v)]
counts = [[1] * (len(area) // 512) for area in areas]
for area in areas:
    for at in range(0, len(area), 512):
        area[at] = 1
number = 0
while True:
    number += 1
    for area, known in zip(areas, counts):
        assert area[::512].tolist() == known, "a page is not as it was left"
        page = number * 997 % len(known)
        area[page * 512] = known[page] = number
    with open("/numbers", "a") as file:
        file.write(f"{number}\n")
    time.sleep(0.02)
