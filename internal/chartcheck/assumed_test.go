package chartcheck_test

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// If a chart fails under capabilities that were only assumed, Fitted renders it again with others.
func TestFittedKeepsTheCapabilitiesIfTheTrialRenderFailsAlikeOrDoesNotFinish(t *testing.T) {
	release := chartcheck.Release{
		Chart:        refusing(t, "{}", "{{ fail .Capabilities.KubeVersion.Version }}"),
		Capabilities: render.Capabilities{KubeVersion: "v1.10.0", APIVersions: []string{"v1"}},
	}
	failure := &render.Error{Kind: render.Failed, Text: "unsupported", APIs: []string{"monitoring.coreos.com/v1"}}

	assumptions := map[string]chartcheck.Assumed{
		"assumed APIs":    {APIs: true},
		"assumed version": {KubeVersion: true},
	}
	tests := []struct {
		name       string
		trialErr   error
		wantFitted bool
	}{
		{name: "the trial succeeds", wantFitted: true},
		{name: "the trial fails in the same way", trialErr: failure},
		{name: "the trial is canceled", trialErr: &render.Error{Kind: render.Canceled, Text: "canceled"}},
		{name: "the trial cannot start", trialErr: errors.New("no render process is free")},
	}

	for assumption, assumed := range assumptions {
		for _, tt := range tests {
			t.Run(assumption+"/"+tt.name, func(t *testing.T) {
				tools := build.Tools(func(context.Context, render.Request) (render.Result, error) {
					return render.Result{}, tt.trialErr
				})

				got, fitted := release.Fitted(t.Context(), tools, assumed, failure)

				if fitted != tt.wantFitted {
					t.Errorf("fitted = %t, want %t", fitted, tt.wantFitted)
				}
				changed := !cmp.Equal(got.Capabilities, release.Capabilities)
				if changed != tt.wantFitted {
					t.Errorf("capabilities = %+v, want them changed: %t", got.Capabilities, tt.wantFitted)
				}
			})
		}
	}
}
