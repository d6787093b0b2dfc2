"""How many bytes kcluster lets etcd send without waiting for a round trip."""

import socket
import struct
from concurrent.futures import ThreadPoolExecutor

from cli.root import RootTest

PREFACE_BYTES, DEFAULT_WINDOW = 24, 65535
HEADERS, WINDOW_UPDATE = 1, 8
EMPTY_SETTINGS = bytes([0, 0, 0, 4, 0, 0, 0, 0, 0])


def connection_window(listener):
    """The window of the first HTTP/2 connection, at its first request."""
    with listener, listener.accept()[0] as connection, connection.makefile("rb") as frames:
        frames.read(PREFACE_BYTES)
        connection.sendall(EMPTY_SETTINGS)
        window = DEFAULT_WINDOW
        while True:
            length, kind, _, stream = struct.unpack(">3sBBI", frames.read(9))
            payload = frames.read(int.from_bytes(length, "big"))
            if kind == HEADERS:
                return window
            if kind == WINDOW_UPDATE and stream == 0:
                window += int.from_bytes(payload, "big")


class EtcdWindow(RootTest):
    def window_for(self, host):
        listener = socket.create_server(("127.0.0.1", 0))
        listener.settimeout(120)
        url = f"http://{host}:{listener.getsockname()[1]}"
        with ThreadPoolExecutor(1) as pool:
            window = pool.submit(connection_window, listener)
            self.run_here("etcd", "backup", "/backup.db", "--snapshot-only", "--endpoints", url)
            return window.result()

    def test_a_member_on_another_machine_may_send_megabytes_ahead(self):
        # No interface has this address, but Linux connects it to loopback.
        self.assertGreater(self.window_for("0.0.0.0"), 2_000_000)

    def test_a_member_on_this_machine_cannot_fill_the_memory(self):
        self.assertEqual(self.window_for("127.0.0.1"), DEFAULT_WINDOW)
