#!/bin/sh
# Schedule this script on several machines to run ./nightly once a day on one of them. It needs only curl.
# It does not renew the lock, so the job must finish within 10 minutes.
# It exits with the status of a job that fails, and with 1 if the lock is lost or the store fails.
store=localhost:8091
day=$(date -u +%F)
response=$(curl -sS -X POST "$store/lock/locks/nightly" -d '{"ttl": "10m"}') || exit 1
case $response in
  *'"code":"LOCKED"'*) exit 0 ;; # Another machine runs it.
  *'"fence":'*) ;;
  *) echo "$response" >&2 && exit 1 ;;
esac
fence=$(echo "$response" | sed 's/.*"fence":\([0-9]*\).*/\1/')
trap 'curl -sS -o /dev/null -X DELETE "$store/lock/locks/nightly?fence=$fence"' EXIT

last=$(curl -sS "$store/key/nightly?raw=true") || exit 1
case $last in
  "$day") exit 0 ;; # It has run today.
  ????-??-?? | *'"code":"KEY_NOT_FOUND"'*) ;;
  *) echo "$last" >&2 && exit 1 ;;
esac

./nightly || exit
# This fails if the lock has expired, because another machine may then have run the job too.
response=$(curl -sS -X PUT "$store/key/nightly?lock=locks/nightly&fence=$fence" -d "\"$day\"") || exit 1
case $response in
  '{"revision":'*) ;;
  *) echo "$response" >&2 && exit 1 ;;
esac
