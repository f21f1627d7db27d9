"""Processes the keys under jobs/ while it holds a lock. Usage: python3 worker.py [URL,URL,...] [TTL]"""

import json
import os
import sys
import threading
import time
from contextlib import suppress
from http.client import HTTPException
from typing import Callable, Optional
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import Request, urlopen
from uuid import uuid4

NODES = (sys.argv[1] if len(sys.argv) > 1 else "http://localhost:8091").split(",")
TTL = sys.argv[2] if len(sys.argv) > 2 else "10s"
LOCK = "locks/worker"
TIMEOUT = 2  # Seconds after which a silent node is left. Keep it below a quarter of the TTL.

current = 0  # The index of the node that responded last.


class Rejected(Exception):
    """An error that repeating the request would not cure."""

    def __init__(self, code: str, detail: str) -> None:
        super().__init__(f"{code}: {detail}")
        self.code = code


def call(method: str, path: str, body: object = None, *, check: Callable[[], None] = lambda: None,
         headers: Optional[dict] = None, wait: int = 0, **query: object) -> dict:
    """Tries one node after another, until one responds or `check` raises."""
    global current
    data = None if body is None else json.dumps(body).encode()
    headers = dict(headers or {})
    if token := os.environ.get("RAFTDB_TOKEN"):
        headers["Authorization"] = f"Bearer {token}"
    if data:  # With the same key in every attempt, a write whose response was lost is not applied again.
        headers.setdefault("Idempotency-Key", str(uuid4()))
    if wait:
        query["wait"] = f"{wait}s"
    node = current
    while True:
        check()
        url = f"{NODES[node].rstrip('/')}{path}?{urlencode(query)}"
        try:
            result = send(Request(url, data, headers, method=method), wait + TIMEOUT)
            current = node
            return result
        except (OSError, HTTPException) as error:
            sys.stderr.write(f"retrying: {NODES[node]}: {error}\n")
            time.sleep(1 if isinstance(error, HTTPError) and error.code == 429 else 0.2)
            node = (node + 1) % len(NODES)


def send(request: Request, timeout: float) -> dict:
    try:
        with urlopen(request, timeout=timeout) as response:
            return {**json.load(response), "cluster": response.headers["Raftdb-Cluster-Id"]}
    except HTTPError as error:
        if error.code >= 500 or error.code in (408, 429):
            raise
        is_problem = error.headers.get_content_type() == "application/problem+json"
        problem = json.load(error) if is_problem else {"code": str(error.code), "detail": error.reason}
        raise Rejected(problem["code"], problem["detail"]) from None


class Lock:
    def __enter__(self) -> "Lock":
        lock = self.acquire()
        self.fence, self.lease, self.ttl = lock["fence"], lock["lease"], lock["ttlMs"] / 1000
        self.headers = {"Raftdb-Cluster-Id": lock["cluster"]}  # A rebuilt cluster issues the same fences again.
        self.ended = threading.Event()
        self.deadline = time.monotonic() + self.ttl
        self.renew()  # The response may have been delayed, so only a renewal gives a reliable deadline.
        threading.Thread(target=self.keep_alive, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.ended.set()
        self.deadline = min(self.deadline, time.monotonic() + 2 * TIMEOUT)
        with suppress(Rejected):  # The lock expires anyway.
            call("DELETE", f"/lock/{LOCK}", fence=self.fence, headers=self.headers, check=self.check)

    def acquire(self) -> dict:
        key = str(uuid4())  # Repeating it keeps our position in the queue.
        while True:
            try:
                return call("POST", f"/lock/{LOCK}", {"ttl": TTL}, headers={"Idempotency-Key": key}, wait=5)
            except Rejected as error:
                if error.code == "LOCK_LOST":  # This request has ended while we could not reach the cluster.
                    key = str(uuid4())
                elif error.code != "LOCKED":
                    raise

    def keep_alive(self) -> None:
        try:
            while not self.ended.wait(self.ttl / 4):
                self.renew()
        except Rejected:
            self.deadline = 0

    def renew(self) -> None:
        sent = time.monotonic()
        call("POST", f"/lease/{self.lease}/keepalive", check=self.check)
        # Counting from before the request, less 5% for clock drift, makes this deadline pass before the server's.
        self.deadline = sent + 0.95 * self.ttl
        # A keepalive also succeeds after somebody has deleted the holder's key.
        if call("GET", f"/lock/{LOCK}", level="consistent", check=self.check)["fence"] != self.fence:
            raise Rejected("LOCK_LOST", "Another client holds the lock.")

    def check(self) -> None:
        """Raises if the lock may be lost."""
        if time.monotonic() >= self.deadline:
            raise Rejected("LOCK_LOST", "The lock could not be renewed.")


def process(lock: Lock, job: dict) -> None:
    lock.check()
    key, result = job["key"], str(job["value"]).upper()  # Your work goes here.
    txn = {
        # The condition also makes an attempt harmless that arrives after its idempotency key is forgotten.
        "if": [{"key": key, "modRevision": job["modRevision"]}],
        "then": [{"op": "delete", "key": key}, {"op": "put", "key": f"done/{key}", "value": result}],
    }
    # With the fence, the server rejects this write even if we were paused after the check.
    if call("POST", "/txn", txn, lock=LOCK, fence=lock.fence, headers=lock.headers, check=lock.check)["succeeded"]:
        print("processed", json.dumps(key), flush=True)


def watch(lock: Lock) -> None:
    cursor = {"initial": "true"}
    while True:
        poll = call("GET", "/watch", prefix="jobs/", wait=2, check=lock.check, **cursor)
        for event in poll["events"]:
            for change in event.get("changes", []):
                if change["type"] == "put":
                    process(lock, change)
        cursor = {"since": poll["revision"]}


def main() -> None:
    with Lock() as lock:
        print("acquired the lock with lease", lock.lease, flush=True)
        while True:
            try:
                watch(lock)
            except Rejected as error:
                if error.code != "REVISION_GONE":  # A watch that fell behind the history starts over.
                    raise


if __name__ == "__main__":
    try:
        main()
    except Rejected as error:
        sys.exit(f"stopped: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
