"""Processes the keys under python/inbox/ while it holds a lock. Usage: python3 worker.py [PROXY_URL] [TTL]"""

import json
import sys
from http.client import HTTPException

from raftdb import Lock, Store, StoreError, watch

INBOX, DONE, COUNTER, LOCK = "python/inbox/", "python/done/", "python/processed", "python/lock"


def process(lock, task):
    key, result = task["key"], str(task["value"]).upper()  # Your work goes here.
    finish = [
        {"op": "increment", "key": COUNTER},
        {"op": "put", "key": DONE + key[len(INBOX):], "value": result},
        {"op": "delete", "key": key},
    ]
    response = lock.call("POST", "/txn", {"if": [{"key": key, "modRevision": task["modRevision"]}], "then": finish})
    if response["succeeded"]:
        print("processed", json.dumps(key), "as number", response["results"][0]["value"], flush=True)


def main(url="http://127.0.0.1:8090", ttl="30s"):
    store = Store(url)
    with Lock(store, LOCK, ttl) as lock:
        print("acquired the lock with lease", lock.grant["lease"], flush=True)
        for changes in watch(store, INBOX):
            lock.check()
            for change in changes:
                if change["type"] == "put":
                    process(lock, change)


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except (StoreError, OSError, HTTPException) as error:
        sys.exit(f"stopped: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
