package argocd

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func withOptions(options string) string {
	return manifest.Annotated(AnnotationSyncOptions + ": '" + options + "'")
}

func TestApplicationApply(t *testing.T) {
	const both = "Force=true,Replace=true"
	serverSide := deploy.Apply{ServerSide: true, OnlyServerSide: true}
	recreated := deploy.Apply{Force: true, Replace: true, Recreates: true, RecreatesRefused: true}
	for name, c := range map[string]struct {
		shared, ignored, object, live string
		want                          deploy.Apply
	}{
		"default":                {},
		"Force":                  {object: withOptions("Force=true"), want: deploy.Apply{Force: true, RecreatesRefused: true}},
		"Force in syncOptions":   {shared: "Force=true"},
		"Flux's force":           {object: manifest.Annotated("kustomize.toolkit.fluxcd.io/force: enabled")},
		"Force, server-side":     {shared: "ServerSideApply=true", object: withOptions("Force=true"), want: deploy.Apply{Force: true, ServerSide: true, OnlyServerSide: true}},
		"Replace":                {object: withOptions("Replace=true,ServerSideApply=true"), want: deploy.Apply{Replace: true}},
		"both":                   {object: withOptions(both), want: recreated},
		"both on the live one":   {live: withOptions(both), want: recreated},
		"Replace in syncOptions": {shared: "Replace=true", object: withOptions("Force=true,Replace=false"), want: recreated},
		"both on a Namespace":    {object: "apiVersion: v1, kind: Namespace, " + withOptions(both), want: deploy.Apply{Force: true, Replace: true}},
		"both on a CRD":          {object: "apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, " + withOptions(both), want: deploy.Apply{Force: true, Replace: true}},
		"server-side":            {object: withOptions("ServerSideApply=true"), want: serverSide},
		"server-side turned off": {shared: "ServerSideApply=true", object: withOptions("ServerSideApply=false")},
		"only what changed":      {shared: "ApplyOutOfSyncOnly=true", want: deploy.Apply{OnlyChanged: true}},
		"skipped":                {object: manifest.Annotated(AnnotationHook + ": Skip"), want: deploy.Apply{CreateOnly: true}},
		"ignored kind":           {shared: "RespectIgnoreDifferences=true", ignored: "Job", object: "kind: Job", want: deploy.Apply{KeepsIgnored: true}},
		"all kinds ignored":      {shared: "RespectIgnoreDifferences=true", ignored: "*", want: deploy.Apply{KeepsIgnored: true}},
		"another kind ignored":   {shared: "RespectIgnoreDifferences=true", ignored: "Pod", object: "kind: Job"},
		"ignored only in diffs":  {ignored: "*"},
	} {
		a := Application{Resource: manifest.Of(t, "spec: {syncPolicy: {syncOptions: ['"+c.shared+"']}, ignoreDifferences: [{kind: '"+c.ignored+"'}]}")}
		c.want.ForceAnnotation = AnnotationSyncOptions + ": " + both
		if got := a.Apply(deploy.Object{Unstructured: manifest.Of(t, c.object)}, manifest.Of(t, c.live)); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestApplicationSetApply(t *testing.T) {
	for policy, createOnly := range map[string]bool{"sync": false, "create-update": false, "create-only": true, "create-delete": true} {
		set := ApplicationSet{Resource: manifest.Of(t, "spec: {syncPolicy: {applicationsSync: "+policy+"}}")}
		if got := set.Apply(deploy.Object{}, nil); got != (deploy.Apply{CreateOnly: createOnly}) {
			t.Errorf("%s: got %+v", policy, got)
		}
	}
}

func TestApplyNeedsNoApplicationAndNoLiveObject(t *testing.T) {
	if got := (Application{}).Apply(deploy.Object{Unstructured: manifest.Of(t, withOptions("Force=true,Replace=true"))}, nil); !got.Recreates {
		t.Errorf("got %+v", got)
	}
}
