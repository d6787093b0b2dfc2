"""An HTTP proxy that connects every client to one port of this machine, whatever host it asks for."""

import select
import socket
import socketserver
import threading
import time
from contextlib import contextmanager


class _Tunnel(socketserver.StreamRequestHandler):
    def handle(self):
        self.server.asked.append(self.rfile.readline().split()[1].decode())
        while self.rfile.readline().strip():
            pass
        time.sleep(self.server.delay)
        with socket.create_connection(("127.0.0.1", self.server.target)) as far:
            self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            while data := (source := select.select([far, self.connection], [], [])[0][0]).recv(65536):
                (self.connection if source is far else far).sendall(data)


@contextmanager
def tunnelling(port, delay=0):
    """Each tunnel opens after `delay` seconds. The proxy has a `url`, and the hosts that it was `asked` for."""
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), _Tunnel) as proxy:
        proxy.asked, proxy.target, proxy.delay = [], port, delay
        proxy.url = f"http://127.0.0.1:{proxy.server_address[1]}"
        threading.Thread(target=proxy.serve_forever).start()
        try:
            yield proxy
        finally:
            proxy.shutdown()
