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
  request_head=${PORTCULLIS_PULL_REQUEST_HEAD:-}
  # A merge queue runs on gh-readonly-queue/TARGET/pr-NUMBER-COMMIT. The target gets the whole group at once, so all of it is the change.
  if [[ -z $target && ${GITHUB_REF_NAME:-} =~ ^gh-readonly-queue/(.+)/[^/]+$ ]]; then
    target=origin/${BASH_REMATCH[1]}
  fi
  branch=${GITHUB_REF_NAME:-} default_branch=${PORTCULLIS_DEFAULT_BRANCH:-} protected=${GITHUB_REF_PROTECTED:-}
  # A schedule always runs on the default branch.
  if [[ ${GITHUB_REF_TYPE:-} == tag || ${GITHUB_EVENT_NAME:-} == schedule ]]; then
    branch=
  fi
else
  # A merged results pipeline has the tip of the target branch in HEAD, and only it sets the first variable.
  target=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-${CI_MERGE_REQUEST_DIFF_BASE_SHA:-}} reports=. max_bytes=1000000
  request=${CI_MERGE_REQUEST_IID:-}
  request_head=${CI_MERGE_REQUEST_SOURCE_BRANCH_SHA:-}
  branch=${CI_COMMIT_BRANCH:-} default_branch=${CI_DEFAULT_BRANCH:-} protected=${CI_COMMIT_REF_PROTECTED:-}
fi

warn() {
  if [[ $platform == github ]]; then echo "::warning::$1"; else echo "warning: $1"; fi
}

has_commit() {
  git rev-parse --verify --quiet "$1^{commit}" >/dev/null 2>&1
}

is_shallow() {
  [[ $(git rev-parse --is-shallow-repository 2>/dev/null) == true ]]
}

# Prints the default branch for a job whose platform does not name it.
find_default_branch() {
  local ref
  if ref=$(git symbolic-ref --quiet refs/remotes/origin/HEAD 2>/dev/null); then
    echo "${ref#refs/remotes/origin/}"
  elif ! has_commit origin/main && { has_commit origin/master || has_commit master; }; then
    echo master
  else
    echo main
  fi
}

# Sets base for a branch without a merge request. It will be merged into the default branch, and is compared with that.
choose_base_of_branch() {
  default_branch=${default_branch:-$(find_default_branch)}
  if [[ $branch == "$default_branch" || $protected == true ]]; then
    return
  fi

  base=origin/$default_branch
  if ! is_shallow && ! has_commit "$base" && has_commit "refs/heads/$default_branch"; then
    base=$default_branch
  fi

  # A first commit has nothing before it. In a shallow clone, only the commit itself shows that.
  if has_commit HEAD && [[ $(git cat-file commit HEAD | sed -n 2p) != "parent "* ]]; then
    base=none
  fi
}

# Fetches all branches and tags, as fetch-depth: 0 does, because the files may pin any of them.
# HEAD is named too, because the merge commit of a pull request is on no branch.
fetch_history() {
  local fetch=(git -c http.lowSpeedLimit=1 -c http.lowSpeedTime=60 fetch --quiet --tags
    --no-recurse-submodules origin '+refs/heads/*:refs/remotes/origin/*')
  if is_shallow; then
    fetch+=(--unshallow)
  fi

  echo "The checkout is incomplete, so its history is fetched."
  # The server refuses HEAD if an earlier step of the job made that commit.
  GIT_TERMINAL_PROMPT=0 "${fetch[@]}" "$(git rev-parse HEAD)" || GIT_TERMINAL_PROMPT=0 "${fetch[@]}"
}

# Succeeds in the job of a GitHub pull request whose changes are not checked out.
lacks_pull_request() {
  [[ $platform == github && -n ${GITHUB_BASE_REF:-} ]] || return 1

  # An earlier step may have copied the files of the pull request over the base.
  git diff --quiet HEAD -- 2>/dev/null || return 1

  if [[ -n $request_head ]] && git merge-base --is-ancestor "$request_head" HEAD 2>/dev/null; then
    return 1
  fi

  # By default, pull_request_target checks out GITHUB_SHA, which may be on another branch than the target.
  if [[ ${GITHUB_EVENT_NAME:-} == pull_request_target && $(git rev-parse HEAD) == "${GITHUB_SHA:-}" ]]; then
    return 0
  fi

  git merge-base --is-ancestor HEAD "$base" 2>/dev/null
}

base=${BASE:-${target:-none}}
if [[ -z ${BASE:-} && -z $target && -n $branch && " ${FLAGS:-}" != *" --base"[=\ ]* ]]; then
  choose_base_of_branch
fi
if [[ " ${FLAGS:-} " == *" --no-render "* ]]; then
  base=none
fi

# If there is still no merge base afterwards, validate says so and exits with 2.
if [[ $base != none ]] && { is_shallow || { [[ -z ${BASE:-} ]] && ! has_commit "$base"; }; }; then
  fetch_history
fi

# With a folder as the base, the pull request may be in a checkout of its own.
if [[ $base != none && ! -d $base ]] && lacks_pull_request; then
  echo "::error::The checkout lacks the pull request, so nothing was checked." \
    "Use the trigger pull_request, and set no ref in actions/checkout."
  exit 2
fi

# shellcheck disable=SC2206 # FLAGS and PATHS are lists of words and patterns
arguments=(${CHARTS:+--charts "$CHARTS"} ${FLAGS:-} ${PATHS:-.})
if [[ $base != none ]]; then
  arguments+=(--base "$base")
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
  # If a later job fails to update the comment, the commit shows that the comment is out of date.
  text=$(printf 'Result for commit %s\n\n' "${request_head:-$(git rev-parse HEAD)}" && cat "$markdown")

  # Pull requests from forks get a read-only token, which must not fail the check.
  PORTCULLIS_TOKEN=$token portcullis-comment "${comment[@]}" <<<"$text" || warn "The comment was not updated."
fi
exit "$status"
