"""Processes the keys under jobs/ while it holds a lock. Usage: python3 worker.py [URL] [TTL]"""

import json
import os
import sys
import threading
import time
from contextlib import suppress
from http.client import HTTPException
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import Request, urlopen

URL = sys.argv[1].rstrip("/") if len(sys.argv) > 1 else "http://localhost:8091"
TTL = sys.argv[2] if len(sys.argv) > 2 else "10s"
LOCK = "locks/worker"


class Unavailable(Exception):
    """A transient error. The request may or may not have been applied."""


class Limited(Unavailable):
    """A per-client limit refused the request, so it was not applied."""


class Rejected(Exception):
    def __init__(self, code: str, detail: str) -> None:
        super().__init__(f"{code}: {detail}")
        self.code = code


def call(method: str, path: str, body: object = None, *, timeout: float, **query: object) -> dict:
    data = None if body is None else json.dumps(body).encode()
    request = Request(f"{URL}{path}?{urlencode(query)}", data, method=method)
    if token := os.environ.get("RAFTDB_TOKEN"):
        request.add_header("Authorization", f"Bearer {token}")
    try:
        with urlopen(request, timeout=timeout) as response:
            return json.load(response)
    except (OSError, HTTPException) as error:
        # 410 means that a watch fell behind the history and must start over.
        if isinstance(error, HTTPError) and 400 <= error.code < 500 and error.code != 410:
            problem = json.load(error)
            if "limit" in problem:
                time.sleep(min(timeout, int(error.headers.get("Retry-After", 1))))
                raise Limited(problem["detail"]) from None
            raise Rejected(problem["code"], problem["detail"]) from None
        raise Unavailable(f"{URL}: {error}") from error


class Lock:
    def __enter__(self) -> "Lock":
        while True:
            sent = time.monotonic()
            try:
                lock = call("POST", f"/lock/{LOCK}", {"ttl": TTL}, wait="30s", timeout=40)
                break
            except Limited:
                continue
            except Rejected as error:
                if error.code != "LOCKED":
                    raise
        self.fence, self.lease, self.ttl = lock["fence"], lock["lease"], lock["ttlMs"] / 1000
        # Counting from when the request was sent makes this deadline pass before the server's.
        self.deadline = sent + lock["waitedMs"] / 1000 + self.ttl
        self.ended = threading.Event()
        threading.Thread(target=self.keep_alive, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.ended.set()
        with suppress(Rejected, Unavailable):  # The lock expires anyway.
            call("DELETE", f"/lock/{LOCK}", fence=self.fence, timeout=1)

    def keep_alive(self) -> None:
        while not self.ended.wait(self.ttl / 4):
            sent = time.monotonic()
            try:
                call("POST", f"/lease/{self.lease}/keepalive", timeout=self.ttl / 4)
                self.deadline = sent + self.ttl
            except Unavailable:
                continue
            except Rejected:
                self.ended.set()

    def check(self) -> float:
        """Returns the seconds left. Raises if the lock may be lost."""
        left = self.deadline - time.monotonic()
        if left <= 0 or self.ended.is_set():
            raise Rejected("LOCK_LOST", "The lease could not be renewed.")
        return left


def process(lock: Lock, job: dict) -> None:
    lock.check()
    key, result = job["key"], str(job["value"]).upper()  # Your work goes here.
    txn = {
        "if": [{"key": key, "modRevision": job["modRevision"]}],
        "then": [{"op": "delete", "key": key}, {"op": "put", "key": f"done/{key}", "value": result}],
    }
    # With the fence, the server rejects this write even if we were paused after the check.
    while True:
        with suppress(Limited):
            if call("POST", "/txn", txn, lock=LOCK, fence=lock.fence, timeout=lock.check())["succeeded"]:
                print("processed", json.dumps(key), flush=True)
            return


def watch(lock: Lock) -> None:
    cursor = {"initial": "true"}
    while True:
        poll = call("GET", "/watch", prefix="jobs/", wait="1s", timeout=lock.check(), **cursor)
        for event in poll["events"]:
            for change in event.get("changes", []):
                if change["type"] == "put":
                    process(lock, change)
        cursor = {"since": poll["revision"]}


def main() -> None:
    with Lock() as lock:
        print("acquired the lock with lease", lock.lease, flush=True)
        while True:
            with suppress(Unavailable):
                watch(lock)
            time.sleep(0.2)


if __name__ == "__main__":
    try:
        main()
    except (Rejected, Unavailable) as error:
        sys.exit(f"stopped: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
