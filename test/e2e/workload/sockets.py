import itertools, select, socket, struct, threading
from harness import *

SOL_NETLINK = 270
LEVELS = (socket.SOL_SOCKET, socket.IPPROTO_IP, socket.IPPROTO_TCP, socket.IPPROTO_UDP, socket.IPPROTO_IPV6, SOL_NETLINK)
NAMES = range(1, 110)

# Options that are not settings, but report the present state of the socket or of its peer.
STATES = {
    socket.SOL_SOCKET: {4, 17, 28, 31, 49, 55, 56, 57, 59, 71, 77},
    socket.IPPROTO_IP: {9, 14},
    socket.IPPROTO_TCP: {11, 12, 21, 24, 26, 28, 35},
    socket.IPPROTO_IPV6: {6, 24, 61},
}
# Further options to ignore for TCP connections: values used only by datagrams or new connections, and the
# window clamp
# and the segment size, which the kernel changes all the time.
OF_CONNECTIONS = {
    (socket.SOL_SOCKET, 15), (socket.IPPROTO_IP, 33), (socket.IPPROTO_TCP, 2), (socket.IPPROTO_TCP, 10),
    (socket.IPPROTO_IPV6, 17), (socket.IPPROTO_IPV6, 18), (socket.IPPROTO_IPV6, 26),
}

# Options that the test does not set. A locked filter or a bound device would affect the others, a corked
# datagram socket
# does not move, IPV6_ADDRFORM turns an IPv6 socket into one of IPv4, and TCP_REPAIR and TCP_ULP change what a
# socket is.
NOT_SET = {
    socket.SOL_SOCKET: {25, 26, 27, 44, 50, 51, 52},
    socket.IPPROTO_TCP: {14, 19, 20, 31, 32},
    socket.IPPROTO_UDP: {1, 100},
    socket.IPPROTO_IPV6: {1},
}


def settings(one):
    found = {}
    for level in LEVELS:
        for name in NAMES:
            if name in STATES.get(level, ()):
                continue
            try:
                found[level, name] = one.getsockopt(level, name, 64).hex()
            except OSError:
                pass
    return found


def set_all(one):
    """Changes each numeric option from its present value."""
    for level in LEVELS:
        for name in NAMES:
            if name in STATES.get(level, ()) or name in NOT_SET.get(level, ()):
                continue
            try:
                before = one.getsockopt(level, name)
            except OSError:
                continue
            for value in (1 - before if before in (0, 1) else before + 1, 2, 1):
                try:
                    one.setsockopt(level, name, value)
                except OSError:
                    continue
                break


def connected(family, address):
    listener = socket.create_server((address, 0), family=family)
    client = socket.create_connection(listener.getsockname()[:2])
    server, _ = listener.accept()
    return {"listener": listener, "client": client, "server": server}


@kind
def socket_options():
    """Sockets of each kind keep their options, whether those are the defaults or were all changed."""
    sockets = {}
    for way in ("plain", "set"):
        some = connected(socket.AF_INET, "127.0.0.1")
        some["udp"] = socket.socket(type=socket.SOCK_DGRAM)
        some["udp bound"] = socket.socket(type=socket.SOCK_DGRAM)
        some["udp bound"].bind(("0.0.0.0", 0))
        some["tcp"] = socket.socket()
        some["unix"], some["unix peer"] = socket.socketpair()
        some["unix datagrams"] = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        some["netlink"] = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, 0)
        if socket.has_dualstack_ipv6():
            some |= {f"{name} 6": one for name, one in connected(socket.AF_INET6, "::1").items()}
            some["udp 6"] = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
        if way == "set":
            for one in some.values():
                set_all(one)
        sockets |= {f"{name}, {way}": one for name, one in some.items()}
    before = {name: settings(one) for name, one in sockets.items()}
    while (yield):
        time.sleep(0.2)
    changed = []
    for name, one in sockets.items():
        now = settings(one)
        is_connection = name.startswith(("client", "server"))
        for key in (before[name].keys() | now.keys()) - (OF_CONNECTIONS if is_connection else set()):
            if before[name].get(key) != now.get(key):
                changed.append((name, key, before[name].get(key), now.get(key)))
    assert not changed, "\n".join(map(str, sorted(changed)))


@kind
def link_watcher():
    """Listens for changes of interfaces and addresses, as name servers and samba do."""
    watcher = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
    watcher.bind((0, 0x111))
    reader = threading.Thread(target=lambda: [watcher.recv(65536) for _ in itertools.count()], daemon=True)
    reader.start()
    while (yield):
        pass
    assert reader.is_alive()


@kind
def multicast():
    """Receives two groups, one of them from certain senders only, but not those that other sockets have joined."""
    group, chosen, port = "239.77.1.1", "232.77.1.1", 7101
    own = own_address()
    sender = socket.socket(type=socket.SOCK_DGRAM)
    hearers = {}
    for name in (group, chosen):
        one = hearers[name] = socket.socket(type=socket.SOCK_DGRAM)
        one.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        one.setsockopt(socket.IPPROTO_IP, 49, 0)  # IP_MULTICAST_ALL
        one.bind(("0.0.0.0", port))
        one.settimeout(1)
    hearers[group].setsockopt(
        socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton(group) + socket.inet_aton(own)
    )
    hearers[chosen].setsockopt(
        socket.IPPROTO_IP, 39, socket.inet_aton(chosen) + socket.inet_aton(own) * 2  # IP_ADD_SOURCE_MEMBERSHIP
    )
    n, missed = 0, {group: 0, chosen: 0}
    while (yield) or n <= 20:
        n += 1
        for name, one in hearers.items():
            sender.sendto(b"%d %s" % (n, name.encode()), (name, port))
            try:
                while True:
                    data = one.recv(100)
                    assert data.endswith(name.encode()), data
                    if data.startswith(b"%d " % n):
                        break
                missed[name] = 0
            except TimeoutError:
                missed[name] += 1
    assert missed == {group: 0, chosen: 0}, (n, missed)


def own_address():
    probe = socket.socket(type=socket.SOCK_DGRAM)
    probe.connect(("239.77.1.1", 1))
    return probe.getsockname()[0]


@kind
def closed_at_once():
    """A slow reader gets all data of a closed connection, or a reset. It never waits for ever."""
    listener = socket.create_server(("127.0.0.1", 7102))
    sent, outcomes = {}, {"whole": 0, "reset": 0}
    problems = []

    def serve():
        while True:
            connection, address = listener.accept()
            connection.setblocking(False)
            sent[address[1]] = connection.send(bytes(4_000_000))
            connection.close()

    def read():
        while not os.path.exists("/finish"):
            client = socket.create_connection(("127.0.0.1", 7102))
            client.settimeout(20)
            total = 0
            try:
                while data := client.recv(16384):
                    total += len(data)
                    time.sleep(0.003)
                outcomes["whole"] += 1
                if total != sent[client.getsockname()[1]]:
                    problems.append((total, sent))
            except ConnectionResetError:
                outcomes["reset"] += 1
            except Exception as error:
                problems.append(repr(error))

    threading.Thread(target=serve, daemon=True).start()
    readers = [threading.Thread(target=read) for _ in range(2)]
    for reader in readers:
        reader.start()
    while (yield):
        pass
    for reader in readers:
        reader.join(40)
    assert not problems and outcomes["whole"] > 3 and not any(map(threading.Thread.is_alive, readers)), (problems, outcomes)


def may_open_raw():
    try:
        socket.socket(type=socket.SOCK_RAW, proto=253).close()
        return True
    except PermissionError:
        return False


@kind
def ping_and_raw():
    """Ping sockets keep their identifier and their peer, which has no port. So do raw ones, given NET_RAW."""
    families = [(socket.AF_INET, "127.0.0.1", 1, 8)] + [(socket.AF_INET6, "::1", 58, 128)] * socket.has_dualstack_ipv6()
    protocols, held = itertools.count(200), []
    for (family, address, icmp, echo), port in itertools.product(families, (0, 7)):
        ways = [(socket.SOCK_DGRAM, icmp)] + [(socket.SOCK_RAW, next(protocols))] * may_open_raw()
        for way in ways:
            one = socket.socket(family, *way)
            one.connect((address, port))
            held.append((one, one.getsockname(), bytes([echo, 0, 0, 0, 0, 0, 0, 1]) + b"hello"))
    if may_open_raw():
        link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
        link.bind(("lo", 0x88B5))
        held.append((link, link.getsockname(), bytes(12) + b"\x88\xb5hello"))
    while (yield):
        pass
    for one, name, message in held:
        assert one.getsockname() == name, (one, name)
        one.settimeout(5)
        one.send(message)
        assert one.recv(200).endswith(b"hello"), one


@kind
def users_of_peers():
    """Unix sockets report the users that connected and listened, also if the connection was not accepted yet."""

    def become(user):
        os.seteuid(0)
        os.setegid(user + 100 if user else 0)
        os.seteuid(user)

    def peer(one):
        return struct.unpack("3i", one.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))[1:]

    def client(listener):
        one = socket.socket(socket.AF_UNIX, listener.type)
        one.connect(listener.getsockname())
        return one

    held = []
    for way in (socket.SOCK_STREAM, socket.SOCK_SEQPACKET):
        become(5)
        listener, pair = socket.socket(socket.AF_UNIX, way), socket.socketpair(type=way)
        listener.bind(b"\0users-%d" % way)
        listener.listen()
        become(7)
        client(listener).close()
        left, first = listener.accept()[0], client(listener)
        held.append((listener, pair, left, first, listener.accept()[0], client(listener)))
    become(0)
    # A waiting client counts as the user of the process that holds it.
    waiting = [one[-1] for one in held]
    if (child := os.fork()) == 0:
        for one in held:
            for other in (one[0], *one[1], *one[2:5]):
                other.close()
        become(7)
        signal.pause()
    for one in waiting:
        one.close()
    while (yield):
        pass
    for listener, pair, left, first, accepted, _ in held:
        first.send(b"x")
        assert accepted.recv(1) == b"x"
        found = [peer(one) for one in (*pair, first, accepted, left, listener.accept()[0], client(listener))]
        assert found == [(user, user + 100) for user in (5, 5, 5, 7, 7, 7, 5)], found
    os.kill(child, signal.SIGKILL)


@kind
def behind_obstacles():
    """Unread messages stay, also behind an empty one, and when the peer was closed with unread data."""
    pairs = [socket.socketpair(type=way) for way in (socket.SOCK_DGRAM, socket.SOCK_SEQPACKET)]
    for sender, _ in pairs:
        for message in (b"first", b"", b"last"):
            sender.send(message)
    gone, left = socket.socketpair(type=socket.SOCK_SEQPACKET)
    gone.send(b"farewell")
    left.send(b"never read")
    gone.close()
    while (yield):
        pass
    for _, reader in pairs:
        found = []
        while select.select([reader], [], [], 0)[0]:
            found.append(reader.recv(10))
        assert [message for message in found if message] == [b"first", b"last"], found
    left.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
    assert left.recv(10) == b"farewell"


@kind
def not_accepted():
    """A client that is connected and that nobody has accepted yet."""
    listener = socket.create_server(("127.0.0.1", 7010))
    client = socket.create_connection(("127.0.0.1", 7010))
    client.sendall(b"waiting")
    while (yield):
        pass
    assert listener.accept()[0].recv(10) == b"waiting"


@kind
def connection_in_flight():
    """A TCP connection that is on its way from one process to another can be used when it arrives."""
    sender, receiver = socket.socketpair()
    ends = connected(socket.AF_INET, "127.0.0.1")
    ends["client"].send(b"question")
    socket.send_fds(sender, [b"x"], [ends["server"].fileno()])
    ends["server"].close()
    while (yield):
        pass
    (arrived,) = socket.recv_fds(receiver, 1, 1)[1]
    assert os.read(arrived, 10) == b"question"
    os.write(arrived, b"answer")
    assert ends["client"].recv(10) == b"answer"
