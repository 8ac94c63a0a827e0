"""Listens on an interface until its input ends, and then prints how many frames held the text: listen-in.py INTERFACE TEXT."""
import select, socket, sys

link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
link.bind((sys.argv[1], 0))
print("listening", flush=True)
found = 0
while link in select.select([link, sys.stdin], [], [])[0]:
    found += sys.argv[2].encode() in link.recv(70000)
print(found)
