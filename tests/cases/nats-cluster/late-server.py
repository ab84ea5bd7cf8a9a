"""late-server.py PORT SECONDS ROUND_TRIP: passes each connection on to port 4222, after SECONDS.

All that the server sends arrives ROUND_TRIP seconds late.
"""

import asyncio
import sys

port, seconds, round_trip = map(float, sys.argv[1:])


async def copy(reader, writer, delay):
    while data := await reader.read(65536):
        await asyncio.sleep(delay)
        writer.write(data)
        await writer.drain()
    writer.close()


async def relay(reader, writer):
    await asyncio.sleep(seconds)
    far_reader, far_writer = await asyncio.open_connection("127.0.0.1", 4222)
    await asyncio.gather(copy(reader, far_writer, 0), copy(far_reader, writer, round_trip))


async def main():
    server = await asyncio.start_server(relay, "127.0.0.1", int(port))
    await server.serve_forever()


asyncio.run(main())
