"""The DNS of node.sh: resolves [POD.]SERVICE.NAMESPACE.svc.cluster.local to ready endpoints.

Takes the address of the node, and the CA file and a token of its API server.
"""
import json
import re
import socket
import socketserver
import ssl
import struct
import sys
import urllib.request

NODE, CA, TOKEN = sys.argv[1:]
TLS = ssl.create_default_context(cafile=CA)
NAME = re.compile(r"(?:([-\w]+)\.)?([-\w]+)\.([-\w]+)\.svc\.cluster\.local\.")
HEADER_BYTES, TTL_SECONDS = 12, 5
ANSWER, NO_SUCH_NAME, TYPE_A, CLASS_IN, POINTER = 0x8580, 3, 1, 1, 0xC000


def addresses(pod, service, namespace):
    request = urllib.request.Request(
        f"https://{NODE}/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices"
        f"?resourceVersion=0&labelSelector=kubernetes.io/service-name={service}",
        headers={"Authorization": f"Bearer {TOKEN}"})
    with urllib.request.urlopen(request, context=TLS, timeout=5) as response:
        return [each["addresses"][0]
                for part in json.load(response)["items"] for each in part["endpoints"] or []
                if each["conditions"]["ready"] and pod in (None, each.get("hostname"))]


class Resolver(socketserver.DatagramRequestHandler):
    def handle(self):
        header, name = self.rfile.read(HEADER_BYTES), ""
        while length := self.rfile.read(1)[0]:
            name += self.rfile.read(length).decode().lower() + "."
        kind, _ = struct.unpack("!HH", self.rfile.read(4))
        match = NAME.fullmatch(name)
        found = addresses(*match.groups()) if match else []
        records = found if kind == TYPE_A else []
        flags = ANSWER if found else ANSWER | NO_SUCH_NAME
        self.wfile.write(header[:2] + struct.pack("!5H", flags, 1, len(records), 0, 0))
        self.wfile.write(self.packet[HEADER_BYTES:self.rfile.tell()])
        for address in records:
            self.wfile.write(struct.pack("!3HIH4s", POINTER | HEADER_BYTES, TYPE_A, CLASS_IN,
                                         TTL_SECONDS, 4, socket.inet_aton(address)))


socketserver.ThreadingUDPServer((NODE, 53), Resolver).serve_forever()
