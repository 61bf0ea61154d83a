"""The client of the script "chart". Uses the JSON gateway of the release "quorate", as root.

  ledger.py write FILE    puts new keys until SIGTERM, and adds each acknowledged one to FILE
  ledger.py check FILE N  fails unless there are N voters, and each has all keys of FILE
"""
import base64
import http.client
import json
import random
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import uuid

PAUSE_SECONDS, TIMEOUT_SECONDS, ATTEMPTS_MAX = 0.05, 20, 30
FAILURES = (OSError, http.client.HTTPException)


def get(*words):
    return json.loads(subprocess.check_output(["kubectl", "get", "-o", "json", *words]))


def secret(name):
    return {key: base64.b64decode(data).decode()
            for key, data in get("secret", name)["data"].items()}


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def addresses():
    pods = get("pods", "-l", "app.kubernetes.io/name=quorate")["items"]
    return [pod["status"]["podIP"] for pod in pods if "podIP" in pod["status"]]


def tls():
    files = secret("quorate-user-tls")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=files["ca.crt"])
    with tempfile.NamedTemporaryFile("w") as both:
        print(files["tls.crt"], files["tls.key"], sep="\n", file=both, flush=True)
        context.load_cert_chain(both.name)
    return context


TLS, PASSWORD = tls(), secret("quorate-root")["password"]


class Member(http.client.HTTPConnection):
    def __init__(self, address):
        super().__init__(address, 2379)
        self.login = {}
        token = self.call("auth/authenticate", name="root", password=PASSWORD)["token"]
        self.login = {"Authorization": token}

    def connect(self):
        plain = socket.create_connection((self.host, self.port), TIMEOUT_SECONDS)
        self.sock = TLS.wrap_socket(plain, server_hostname="quorate")

    def call(self, path, **request):
        self.request("POST", "/v3/" + path, json.dumps(request), self.login)
        response = self.getresponse()
        if response.status != 200:
            raise http.client.HTTPException(response.read())
        return json.load(response)


def write(file):
    stopped, member = threading.Event(), None
    signal.signal(signal.SIGTERM, lambda *_: stopped.set())
    with open(file, "a", buffering=1) as ledger:
        while not stopped.is_set():
            key, value = encoded(f"ledger/{uuid.uuid4()}"), encoded(str(uuid.uuid4()))
            try:
                member = member or Member(random.choice(addresses()))
                revision = member.call("kv/put", key=key, value=value)["header"]["revision"]
                ledger.write(f"{key} {value} {revision}\n")
            except FAILURES as failure:
                print(time.strftime("%T"), repr(failure), flush=True)
                member = None
            time.sleep(PAUSE_SECONDS)


def read(address):
    for _ in range(ATTEMPTS_MAX):
        try:
            member = Member(address)
            found = member.call("kv/range", key=encoded("ledger/"), range_end=encoded("ledger0"))
            return found.get("kvs", []), member.call("cluster/member/list")["members"]
        except FAILURES as failure:
            print(address, repr(failure), file=sys.stderr)
            time.sleep(1)
    sys.exit(f"{address} does not answer")


def check(file, count):
    with open(file) as ledger:
        acknowledged = {tuple(line.split()) for line in ledger if line.endswith("\n")}
    pods = addresses()
    if len(pods) != int(count) or not acknowledged:
        sys.exit(f"there are {len(pods)} pods and {len(acknowledged)} acknowledged writes")
    for address in pods:
        keys, members = read(address)
        lost = acknowledged - {(each["key"], each["value"], each["mod_revision"]) for each in keys}
        if lost:
            sys.exit(f"{address} lacks {len(lost)} acknowledged writes, such as {min(lost)}")
        if len(members) != len(pods) or any(each.get("isLearner") for each in members):
            sys.exit(f"{address} has the members {members}")
    print(f"{len(acknowledged)} acknowledged writes are on {count} of {count} members")


{"write": write, "check": check}[sys.argv[1]](*sys.argv[2:])
