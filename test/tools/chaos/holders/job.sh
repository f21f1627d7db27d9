# A job for `raftctl lock`: job.sh STEPS obedient|stubborn. A child program does the work and appends each step to $JOURNAL.
(
  if [ "$2" = stubborn ]; then trap '' TERM INT HUP; fi
  left=$1
  echo started
  while [ "$left" -gt 0 ] && echo "step $JOB $RAFTDB_FENCE" >>"$JOURNAL"; do
    sleep 0.1
    left=$((left - 1))
  done
)
# Keeps the shell from running the subshell in its own process.
exit $?
