package kind

import (
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

// A forecast lists the artifacts that the next run of a retention policy deletes. Pushes make it stale, but each
// renewal scans the whole project. This file decides when the next scan is due.

// nextRenewal returns when to renew a forecast: hourly, twice shortly before the run, and once after it.
// For a run at 03:00, a small project is scanned at 02:45:00, 02:59:30, 03:01:00 and 04:01:00.
// A large project is scanned less often.
func nextRenewal(forecast *v1alpha1.RetentionForecast) time.Time {
	renewal := forecast.Time.Add(scanPause(forecast.Total, time.Hour))

	if run := forecast.NextRun; run != nil {
		for _, checkpoint := range []time.Time{run.Add(-guardBeforeRun), run.Add(guardAfterRun)} {
			if checkpoint.After(forecast.Time.Time) && checkpoint.Before(renewal) {
				renewal = checkpoint
			}
		}
	}
	renewal = advanceRenewal(forecast, renewal, scanLeadTime(forecast))

	if earliest := freshUntil(forecast); renewal.Before(earliest) {
		return earliest
	}
	return renewal
}

// advanceRenewal brings a renewal forward, so that a scan starts leadTime before the next run.
// If the forecast's own scan lasted until that moment, it aims at the following run. It never postpones a renewal.
func advanceRenewal(forecast *v1alpha1.RetentionForecast, renewal time.Time, leadTime time.Duration) time.Time {
	if forecast.NextRun == nil {
		return renewal
	}

	// If there is no following run, the loop skips the zero time.
	followingRun, _ := rules.NextRun(forecast.Schedule, forecast.NextRun.Time)
	for _, run := range []time.Time{forecast.NextRun.Time, followingRun} {
		start := run.Add(-leadTime)
		if start.After(scanEnd(forecast)) && start.Before(renewal) {
			return start
		}
	}

	return renewal
}

// freshUntil returns the time before which a project is not scanned again for the same rules, however often
// the resource is reconciled. Only an upcoming run with spec.maxDeletions causes an earlier scan.
func freshUntil(forecast *v1alpha1.RetentionForecast) time.Time {
	const (
		artifactsPerPage = 100
		pausePerPage     = 2 * time.Second
	)

	pages := forecast.Total / artifactsPerPage
	return forecast.Time.Add(time.Duration(pages) * pausePerPage)
}

// scanLeadTime returns how long before a run a scan has to start in order to end in time.
// It allows for a scan that takes twice as long as the last one.
func scanLeadTime(forecast *v1alpha1.RetentionForecast) time.Duration {
	const margin = 30 * time.Second
	return margin + 2*scanDuration(forecast)
}

func scanEnd(forecast *v1alpha1.RetentionForecast) time.Time {
	return forecast.Time.Add(scanDuration(forecast))
}

func scanDuration(forecast *v1alpha1.RetentionForecast) time.Duration {
	return time.Duration(forecast.ReadSeconds) * time.Second
}

// setScanDuration records in a forecast how long its scan took. The forecast may be nil.
func setScanDuration(forecast *v1alpha1.RetentionForecast, end time.Time) {
	if forecast != nil {
		forecast.ReadSeconds = int64(end.Sub(forecast.Time.Time) / time.Second)
	}
}
