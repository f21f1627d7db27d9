"""A counter, a lock and a watcher for raftdb. They call `raftctl proxy`, which makes all retries."""

import json
import threading
import time
from contextlib import suppress
from http.client import HTTPConnection, HTTPException
from urllib.parse import quote, urlencode, urlsplit


class StoreError(Exception):
    def __init__(self, code, detail):
        super().__init__(f"{code}: {detail}")
        self.code = code


class Store:
    def __init__(self, url="http://127.0.0.1:8090"):
        self.address = urlsplit(url).netloc

    def send(self, method, path, body=None, headers=None, **query):
        connection = HTTPConnection(self.address, timeout=660)  # A wait can take ten minutes.
        data = None if body is None else json.dumps(body)
        connection.request(method, f"{quote(path)}?{urlencode(query)}", data, {"Connection": "close", **(headers or {})})
        response = connection.getresponse()
        if response.status >= 400:
            problem = json.load(response)
            raise StoreError(problem["code"], problem["detail"])
        return response

    def call(self, method, path, body=None, headers=None, **query):
        return json.load(self.send(method, path, body, headers, **query))


def increment(store, key, **bounds):
    return store.call("POST", f"/increment/{key}", **bounds)["value"]


class Lock:
    def __init__(self, store, name, ttl="30s"):
        self.store, self.name, self.ttl = store, name, ttl
        self.released = threading.Event()

    def __enter__(self):
        response = self.store.send("POST", f"/lock/{self.name}", {"ttl": self.ttl}, wait="10m")
        self.grant = json.load(response)
        self.headers = {"Raftdb-Cluster-Id": response.headers["Raftdb-Cluster-Id"]}
        self.renew()  # After a long wait, it is unknown how much of the TTL is left.
        threading.Thread(target=self.keep, daemon=True).start()
        return self

    def __exit__(self, *_):
        is_held = time.monotonic() < self.deadline
        self.released.set()
        if is_held:
            with suppress(StoreError, OSError, HTTPException):  # The lock expires anyway.
                self.store.call("DELETE", f"/lock/{self.name}", None, self.headers, fence=self.grant["fence"])

    def renew(self):
        sent = time.monotonic()
        self.store.call("POST", f"/lease/{self.grant['lease']}/keepalive")
        if self.store.call("GET", f"/lock/{self.name}")["fence"] != self.grant["fence"]:
            raise StoreError("LOCK_LOST", "The lock was taken away.")  # Its lease can outlive it.
        self.deadline = sent + 0.95 * self.grant["ttlMs"] / 1000  # The rest is a margin for clock drift.

    def keep(self):
        with suppress(StoreError, OSError, HTTPException):
            while not self.released.wait(self.grant["ttlMs"] / 3000):
                self.renew()
        self.deadline = 0

    def check(self):
        if time.monotonic() >= self.deadline:
            raise StoreError("LOCK_LOST", "The lock could not be renewed.")

    def call(self, method, path, body=None):
        """Makes a write that the store refuses once the lock is lost."""
        return self.store.call(method, path, body, self.headers, lock=self.name, fence=self.grant["fence"])


def watch(store, prefix):
    """Yields lists of changes: the existing keys first, and an empty list each second."""
    headers = {"Accept": "application/x-ndjson; heartbeat=true"}
    with store.send("GET", "/watch", None, headers, prefix=prefix, initial="true") as stream:
        for line in stream:
            event = json.loads(line) if line.strip() else {}
            if event.get("event") in ("gone", "end"):
                raise StoreError(event.get("reason", "REVISION_GONE"), "The watch has ended.")
            yield event.get("changes", [])
    raise ConnectionError("The proxy has closed the watch.")
