#!/bin/bash
# Waits for GitLab's batched background migrations with its Rake task, which leaves retries to its caller.
# The task exits with 1 both for a failed migration and for an exception, such as a lost database connection.
# Only an exception makes Rake print "aborted!", and only an exception is worth another attempt.
attempts=10
exec 3>&1

for ((attempt = 1; ; attempt++)); do
  errors=$(gitlab-rake gitlab:background_migrations:wait 2>&1 >&3) && exit 0
  status=$?
  echo "$errors" >&2

  if [[ $errors != *'aborted!'* ]] || ((attempt == attempts)); then
    exit "$status"
  fi

  echo "attempt $attempt of $attempts failed, trying again in 30 seconds"
  sleep 30
done
