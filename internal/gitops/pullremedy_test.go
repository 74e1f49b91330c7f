package gitops

import (
	"errors"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

func TestTheRemedyOfAFailedDownloadReachesItsFinding(t *testing.T) {
	failure := &chart.PullError{Err: errors.New("plain HTTP is not allowed"), Remedy: "use --plain-http"}
	ofChart := asPulled(chart.Query{Name: "web"}, failure)

	for _, err := range []error{ofChart, withDependencyName(ofChart, "web", "shop")} {
		faults := Release{}.Unchecked(err, Values{})
		if got := faults[0].Remedy; got != failure.Remedy {
			t.Errorf("%v: advises %q, want %q", err, got, failure.Remedy)
		}
	}
}
