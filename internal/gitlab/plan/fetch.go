package plan

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

// ChartFetcher is implemented by the Facts that can pull GitLab charts while a review waits.
type ChartFetcher interface {
	// FetchCharts waits until the versions are on disk, or cannot be had, or ctx ends. Without
	// versions it only brings the list of versions up to date. It reports whether anything has
	// changed.
	FetchCharts(ctx context.Context, namespace string, versions []string) bool
}

const (
	// checkTime is the part of a review's time that no download may use.
	checkTime = 4 * time.Second
	// maxFetchWait bounds the wait of a caller without a deadline.
	maxFetchWait = 4 * time.Second
	// maxFetches is enough for the index, the charts on the way, and another patch in place of one that failed.
	maxFetches = 3
)

// withFetchedTarget is withTarget after the charts that it needs have been pulled, as far as the time of ctx allows.
func (in Inputs) withFetchedTarget(ctx context.Context, facts Facts) (Inputs, error) {
	found, err := in.withTarget(ctx, facts)
	fetcher, fetches := facts.(ChartFetcher)
	if !fetches || in.Resource.Release().Kind != ReleaseKindGitLabCore {
		return found, err
	}

	waiting, cancel := context.WithTimeout(ctx, maxFetchWait)
	defer cancel()
	if deadline, ok := ctx.Deadline(); ok {
		waiting, cancel = context.WithDeadline(waiting, deadline.Add(-checkTime))
		defer cancel()
	}

	for range maxFetches {
		missing := found.missingCharts()
		if err != nil || (len(missing) == 0 && !found.needsIndex()) {
			break
		}
		changed := fetcher.FetchCharts(waiting, in.Resource.Object().GetNamespace(), missing)
		// Even without a change, a pull may have ended just before the call.
		if found, err = in.withTarget(ctx, facts); !changed {
			break
		}
	}

	return found, err
}

// missingCharts returns the versions on the way to the target that are not on disk, the target first.
func (in Inputs) missingCharts() []string {
	var missing []string
	if in.ChartErr != nil {
		missing = append(missing, in.Target)
	}
	for _, hop := range in.Path {
		if hop.Err != nil && !slices.Contains(missing, hop.Version) {
			missing = append(missing, hop.Version)
		}
	}
	return missing
}

// needsIndex reports whether a newer index of the repository could give a type that follows releases its target.
func (in Inputs) needsIndex() bool {
	_, unread := errors.AsType[*chart.IndexError](in.VersionErr)
	_, unreleased := errors.AsType[*version.UnreleasedError](in.VersionErr)
	return unread || unreleased
}
