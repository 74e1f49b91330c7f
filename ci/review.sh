#!/usr/bin/env bash
# Runs validate once, with the diff among its reports, for the GitHub action or the GitLab component, and exits as validate does.
# Usage: review.sh github|gitlab, with their inputs in PATHS, CHARTS, FLAGS, BASE and COMMENT.
set -uo pipefail

platform=$1
token=${PORTCULLIS_TOKEN:-}
unset PORTCULLIS_TOKEN

if [[ $platform == github ]]; then
  target=${GITHUB_BASE_REF:+origin/$GITHUB_BASE_REF} reports=$RUNNER_TEMP max_bytes=65536
  request=${PORTCULLIS_PULL_REQUEST:-}
  # A merge queue runs on gh-readonly-queue/TARGET/pr-NUMBER-COMMIT. The target gets the whole group at once, so all of it is the change.
  if [[ -z $target && ${GITHUB_REF_NAME:-} =~ ^gh-readonly-queue/(.+)/[^/]+$ ]]; then
    target=origin/${BASH_REMATCH[1]}
  fi
else
  # A merged results pipeline has the tip of the target branch in HEAD, and only it sets the first variable.
  target=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-${CI_MERGE_REQUEST_DIFF_BASE_SHA:-}} reports=. max_bytes=1000000
  request=${CI_MERGE_REQUEST_IID:-}
fi

warn() {
  if [[ $platform == github ]]; then echo "::warning::$1"; else echo "warning: $1"; fi
}

base=${BASE:-${target:-none}}
if [[ -z ${BASE:-} && $base != none ]] && ! git merge-base "$base" HEAD >/dev/null 2>&1; then
  warn "The checkout has no merge base, so the change is not compared and everything is checked. Set fetch-depth: 0 or GIT_DEPTH: 0."
  base=none
fi

# shellcheck disable=SC2206 # FLAGS and PATHS are lists of words and patterns
arguments=(${CHARTS:+--charts "$CHARTS"} ${FLAGS:-} ${PATHS:-.})
if [[ $base != none && " ${FLAGS:-} " != *" --no-render "* ]]; then
  arguments+=(--base "$base")
else
  base=none
fi

markdown=$reports/portcullis-diff.md html=$reports/portcullis-diff.html quality=gl-code-quality-report.json
if [[ $platform == github ]]; then
  arguments+=(-o github)
else
  rm -f "$quality"
  arguments+=(--report "codequality=$quality")
fi
if [[ $base != none ]]; then
  rm -f "$markdown" "$html"
  arguments+=(--max-bytes "$max_bytes" --report "diff-markdown=$markdown" --report "diff-html=$html")
fi

status=0
portcullis validate "${arguments[@]}" || status=$?
[[ $platform == github || -s $quality ]] || echo "[]" >"$quality"
[[ $base != none ]] || exit "$status"

comment=(--id "${PATHS:-.}")
if grep -qs -e '^No changes' -e '^<!-- portcullis: only source code -->$' "$markdown"; then
  comment+=(--update-only)
fi
# The diff of an earlier commit must not stay in the comment.
[[ -s $markdown ]] || echo "Portcullis could not compare this commit. See the job log." >"$markdown"
[[ -e $html ]] || : >"$html"
[[ $platform != github ]] || cat "$markdown" >>"$GITHUB_STEP_SUMMARY"

if [[ ${COMMENT:-} == true && -n $request ]]; then
  # Pull requests from forks get a read-only token, which must not fail the check.
  PORTCULLIS_TOKEN=$token portcullis-comment "${comment[@]}" <"$markdown" || warn "The comment was not updated."
fi
exit "$status"
