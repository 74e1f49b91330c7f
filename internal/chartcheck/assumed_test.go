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

func TestATrialRenderThatDoesNotFinishChangesNoCapabilities(t *testing.T) {
	release := chartcheck.Release{
		Chart:        refusing(t, "{}", "{{ fail .Capabilities.KubeVersion.Version }}"),
		Capabilities: render.Capabilities{KubeVersion: "v1.10.0", APIVersions: []string{"v1"}},
	}
	failure := &render.Error{Kind: render.Failed, Text: "unsupported", APIs: []string{"monitoring.coreos.com/v1"}}

	assumptions := map[string]chartcheck.Assumed{"APIs": {APIs: true}, "version": {KubeVersion: true}}
	trials := map[string]struct {
		err        error
		wantFitted bool
	}{
		"success":          {wantFitted: true},
		"same failure":     {err: failure},
		"canceled":         {err: &render.Error{Kind: render.Canceled, Text: "canceled"}},
		"unexpected error": {err: errors.New("no render process is free")},
	}

	for assumption, assumed := range assumptions {
		for name, trial := range trials {
			t.Run(assumption+"/"+name, func(t *testing.T) {
				tools := build.Tools(func(context.Context, render.Request) (render.Result, error) {
					return render.Result{}, trial.err
				})

				got, fitted := release.Fitted(t.Context(), tools, assumed, failure)

				changed := !cmp.Equal(got.Capabilities, release.Capabilities)
				if fitted != trial.wantFitted || changed != trial.wantFitted {
					t.Errorf("fitted = %t with %+v, want %t", fitted, got.Capabilities, trial.wantFitted)
				}
			})
		}
	}
}
