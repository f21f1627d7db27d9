"""Counts under a lock while it watches the counter, until its input ends. Any failed call ends it with an error."""

import json
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from raftdb import Lock, Store, increment, watch

store = Store(sys.argv[1])
seen, stop, watching = [], threading.Event(), threading.Event()


def count(lock):
    counts = []
    while not stop.is_set():
        counts.append(increment(store, "python/counter"))
        lock.check()
        lock.call("PUT", "/key/python/guarded", counts[-1])
        print("count", counts[-1], flush=True)
    return counts


def follow():
    for changes in watch(store, "python/counter"):
        watching.set()
        seen.extend(change["value"] for change in changes)
        if seen and seen[-1] == "end":
            return


def report(future):
    if future.exception():
        print("failed", repr(future.exception()), flush=True)
        os._exit(1)


with Lock(store, "python/lock", "15s") as held, ThreadPoolExecutor(4) as pool:
    watcher = pool.submit(follow)
    watcher.add_done_callback(report)
    watching.wait()
    counters = [pool.submit(count, held) for _ in range(3)]
    for counter in counters:
        counter.add_done_callback(report)
    sys.stdin.read()
    stop.set()
    returned = sorted(number for counter in counters for number in counter.result())
    held.call("PUT", "/key/python/counter", "end")
    watcher.result()
    held.check()
print("result", json.dumps({"returned": returned, "seen": seen[:-1]}))
