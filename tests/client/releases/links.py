"""The network between a client and each broker. It counts what the client costs the brokers that respond."""

import contextlib
import random
import socket
import threading
import time

from cluster_process import connect, frame, read_frame

FETCH, HEARTBEAT, CONSUMER_GROUP_HEARTBEAT = 1, 12, 68


class Links:
    """Consecutive ports from `first_port` on, which lead to those from `first_broker_port` on. Each refuses connections until it is opened."""

    def __init__(self, count: int, round_trip: float) -> None:
        self.round_trip = round_trip
        self.requests: list[list[int]] = []  # the API keys on each connection
        while True:
            self.first_port = random.randrange(20000, 21000)
            self.first_broker_port = self.first_port + 1000
            self.sockets = [socket.socket() for _ in range(count)]
            try:
                for index, it in enumerate(self.sockets):
                    it.bind(("127.0.0.1", self.first_port + index))
                return
            except OSError:
                self.close()

    def open(self, index: int, state: str) -> None:
        listener = self.sockets[index]
        if state == "unreachable":  # Linux drops connection attempts while the backlog is full
            listener.listen(0)
            self.sockets.append(socket.create_connection(listener.getsockname()))
        elif state != "down":
            listener.listen()
        if state == "up":
            threading.Thread(target=self.accept, args=(listener, self.first_broker_port + index), daemon=True).start()

    def accept(self, listener: socket.socket, broker_port: int) -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.relay, args=(listener.accept()[0], broker_port), daemon=True).start()

    def relay(self, client: socket.socket, broker_port: int) -> None:
        keys: list[int] = []
        self.requests.append(keys)
        with contextlib.suppress(OSError), client, connect(("127.0.0.1", broker_port), None) as broker:
            while True:
                request = read_frame(client)
                keys.append(int.from_bytes(request[:2], "big"))
                time.sleep(self.round_trip)
                broker.sendall(frame(request))
                client.sendall(frame(read_frame(broker)))

    def round_trips(self) -> int:
        """Leaves out the requests whose number depends on the elapsed time."""
        return sum(key not in (FETCH, HEARTBEAT, CONSUMER_GROUP_HEARTBEAT) for keys in self.requests for key in keys)

    def close(self) -> None:
        for it in self.sockets:
            with contextlib.suppress(OSError):
                it.shutdown(socket.SHUT_RDWR)
            it.close()
