"""silent-server.py PORT [GREETING]: accepts connections, sends this line, and never answers or closes.

Prints `accepted` for each connection, and `received` once its client has sent something.
"""

import socket
import sys
import threading

port, greeting = int(sys.argv[1]), sys.argv[2:]
server = socket.create_server(("127.0.0.1", port))
clients = []


def greet(client):
    try:
        for line in greeting:
            client.sendall(line.encode() + b"\r\n")
        if client.recv(1):
            print("received", flush=True)
    except OSError:
        pass


print("listening", flush=True)
while True:
    clients.append(server.accept()[0])
    print("accepted", flush=True)
    threading.Thread(target=greet, args=[clients[-1]]).start()
