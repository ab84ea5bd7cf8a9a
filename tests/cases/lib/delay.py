"""delay.py DEVICE FILE: takes each packet from this tun device, and gives it back after the milliseconds in FILE."""

import collections
import fcntl
import os
import select
import struct
import sys
import time
from pathlib import Path

TUNSETIFF, TUN_WITHOUT_HEADER = 0x400454CA, 0x1001

device = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", sys.argv[1].encode(), TUN_WITHOUT_HEADER))
packets = collections.deque()
while True:
    wait = max(0, packets[0][0] - time.monotonic()) if packets else None
    if select.select([device], [], [], wait)[0]:
        delay = int(Path(sys.argv[2]).read_text()) / 1000
        packets.append((time.monotonic() + delay, os.read(device, 65536)))
    while packets and packets[0][0] <= time.monotonic():
        os.write(device, packets.popleft()[1])
