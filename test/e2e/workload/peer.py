"""Answers on port 7000 over TCP and UDP, and speaks to others when it is told to: peer.py [NAME].

Each line that it gets is a command, and is answered with one line.
"""
import contextlib, socket, struct, sys, threading, time

NAME = sys.argv[1] if len(sys.argv) > 1 else socket.gethostname()
GROUP = "239.1.2.3"
KINDS = {"tcp": socket.SOCK_STREAM, "udp": socket.SOCK_DGRAM}
SECRET = b"for my eyes only"
kept, clients, heard, progress = {}, set(), set(), []


def plain(address):
    return address[0].removeprefix("::ffff:")


def dial(kind, host, port, seconds, source=None):
    family, _, _, _, address = socket.getaddrinfo(host, port, type=KINDS[kind])[0]
    link = socket.socket(family, KINDS[kind])
    link.settimeout(float(seconds))
    if source:
        link.bind((source, 0))
    link.connect(address)
    return link


def who(link):
    link.send(b"who\n")
    return link.recv(999).decode().strip() or "closed"


def once(*words):
    with dial(*words) as link:
        return who(link)


def keep_alive(link):
    """The kernel forgets a UDP flow after 30 s of silence."""
    while True:
        time.sleep(1)
        with contextlib.suppress(OSError):
            link.send(b"")


def keep(key, *words):
    """Asks over a connection that stays open, which only the first call makes."""
    if words:
        kept[key] = dial(*words)
        if words[0] == "udp":
            threading.Thread(target=keep_alive, args=[kept[key]], daemon=True).start()
    return who(kept[key])


def probe(key, limit=3):
    """Sends a keepalive probe each second, and gives the connection up if so many in a row get no answer."""
    kept[key].setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option, value in (socket.TCP_KEEPIDLE, 1), (socket.TCP_KEEPINTVL, 1), (socket.TCP_KEEPCNT, int(limit)):
        kept[key].setsockopt(socket.IPPROTO_TCP, option, value)
    return "done"


def probes():
    """Counts the keepalive probes that this network namespace has sent."""
    with open("/proc/net/netstat") as lines:
        return dict(zip(next(lines).split(), next(lines).split()))["TCPKeepAlive"]


def push():
    """Speaks first on all connections that have asked who this is."""
    for client in list(clients):
        client.send(b"pushed\n")
    return "done"


def shout():
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as link:
        link.settimeout(1.5)
        link.sendto(b"who\n", (GROUP, 7000))
        names = []
        try:
            while True:
                names.append(link.recv(999).split()[0].decode())
        except TimeoutError:
            return " ".join(sorted(names))


def name_server():
    """Answers each question on port 53 with 203.0.113.7."""
    def answer(query):
        record = b"\xc0\x0c" + struct.pack(">HHIH", 1, 1, 60, 4) + socket.inet_aton("203.0.113.7")
        end = query.index(0, 12) + 5
        records = [record] if query[end - 3] == 1 else []
        return query[:2] + struct.pack(">5H", 0x8180, 1, len(records), 0, 0) + query[12:end] + b"".join(records)

    def serve(link):
        while True:
            query, sender = link.recvfrom(999)
            link.sendto(answer(query), sender)

    link = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    link.bind(("", 53))
    threading.Thread(target=serve, args=[link], daemon=True).start()
    return "done"


def download(host, megabytes, pause="0"):
    """Fetches that much in the background, with a pause after each megabyte; "downloaded" tells how far it is."""
    def fetch(link):
        with link, link.makefile("rb") as stream:
            link.send(f"upload {megabytes}\n".encode())
            for number in range(int(megabytes)):
                if stream.read(2**20) != megabyte(number):
                    return progress.append("wrong")
                progress.append(str(number + 1))
                time.sleep(float(pause))

    progress[:] = ["0"]
    threading.Thread(target=fetch, args=[dial("tcp", host, 7000, 300)], daemon=True).start()
    return "begun"


def megabyte(number):
    return (b"%15d " % number + SECRET) * 2**15


COMMANDS = {
    "download": download,
    "downloaded": lambda: progress[-1],
    "once": once,
    "keep": keep,
    "read": lambda key: kept[key].recv(999).decode().strip(),
    "close": lambda key: kept.pop(key).close() or "done",
    "probe": probe,
    "probes": probes,
    "push": push,
    "shout": shout,
    "heard": lambda: " ".join(sorted(heard)),
    "resolve": lambda name: " ".join(sorted({one[4][0] for one in socket.getaddrinfo(name, 0)})),
    "reverse": lambda address: socket.gethostbyaddr(address)[0],
    "name-server": name_server,
}


def talk(link, address):
    with link, link.makefile() as lines:
        try:
            for line in lines:
                verb, *words = line.split()
                if verb == "who":
                    clients.add(link)
                    link.sendall(f"{NAME} {plain(address)}\n".encode())
                    continue
                if verb == "upload":
                    for number in range(int(words[0])):
                        link.sendall(megabyte(number))
                    return
                try:
                    answer = COMMANDS[verb](*words)
                except OSError:
                    answer = "no"
                return link.sendall(f"{answer}\n".encode())
        except OSError:
            pass
        finally:
            clients.discard(link)


def answer_datagrams(link):
    while True:
        datagram, sender = link.recvfrom(999)
        if not datagram:
            continue
        heard.add(plain(sender))
        link.sendto(f"{NAME} {plain(sender)}\n".encode(), sender)


datagrams = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
datagrams.bind(("", 7000))
try:
    datagrams.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton(GROUP) + bytes(4))
except OSError:
    pass  # the world outside has no route for it
threading.Thread(target=answer_datagrams, args=[datagrams], daemon=True).start()
server = socket.create_server(("", 7000), family=socket.AF_INET6, dualstack_ipv6=True)
while True:
    threading.Thread(target=talk, args=server.accept(), daemon=True).start()
