#!/bin/sh
# Schedule this script on several machines to run ./nightly once a day on one of them. It needs only curl.
# It does not renew the lock, so the job must finish within 10 minutes.
store=localhost:8091
day=$(date -u +%F)
response=$(curl -sS -X POST "$store/lock/locks/nightly" -d '{"ttl": "10m"}') || exit 1
case $response in
  *'"code":"LOCKED"'*) exit 0 ;; # Another machine runs it.
  *'"fence":'*) ;;
  *) echo "$response" && exit 1 ;;
esac
fence=$(echo "$response" | sed 's/.*"fence":\([0-9]*\).*/\1/')
if [ "$(curl -sS "$store/key/nightly?raw=true")" != "$day" ]; then
  ./nightly && curl -sS -X PUT "$store/key/nightly?lock=locks/nightly&fence=$fence" -d "\"$day\""
fi
curl -sS -X DELETE "$store/lock/locks/nightly?fence=$fence"
