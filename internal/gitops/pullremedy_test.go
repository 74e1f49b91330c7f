package gitops

import (
	"errors"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

func TestFindingOfAFailedDownloadKeepsItsRemedy(t *testing.T) {
	failure := &chart.PullError{Err: errors.New("plain HTTP is not allowed"), Remedy: "use --plain-http"}
	chartErr := asPulled(chart.Query{Name: "web"}, failure)

	tests := []struct {
		name string
		err  error
	}{
		{name: "download of the chart itself", err: chartErr},
		{name: "download of a dependency", err: withDependencyName(chartErr, "web", "shop")},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			findings := Release{}.Unchecked(tt.err, Values{})

			if len(findings) == 0 {
				t.Fatalf("Unchecked(%v) has no findings, want one", tt.err)
			}
			if got := findings[0].Remedy; got != failure.Remedy {
				t.Errorf("Remedy = %q, want %q", got, failure.Remedy)
			}
		})
	}
}
