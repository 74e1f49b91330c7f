package judge

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/test/flux"
)

// fluxObjects are Flux's objects of one scenario at one moment.
type fluxObjects struct {
	objects []object
	// url and revision are those of the last push.
	url, revision string
}

// fluxKinds are in the order in which readFlux lists them.
var fluxKinds = []struct{ apiVersion, name string }{
	{apiVersion: "kustomize.toolkit.fluxcd.io/v1", name: "Kustomization"},
	{apiVersion: "source.toolkit.fluxcd.io/v1", name: "GitRepository"},
	{apiVersion: "source.toolkit.fluxcd.io/v1", name: "HelmRepository"},
	{apiVersion: "helm.toolkit.fluxcd.io/v2", name: "HelmRelease"},
	{apiVersion: "source.toolkit.fluxcd.io/v1", name: "HelmChart"},
}

// readFlux reads owners before what they create, so that an owner which is done implies that its objects are seen.
func readFlux(ctx context.Context, reader client.Reader, t *trial) (fluxObjects, error) {
	f := fluxObjects{url: t.remote.URL, revision: flux.Revision(t.commit)}
	for _, kind := range fluxKinds {
		if !t.namesHelm && strings.HasPrefix(kind.name, "Helm") {
			continue
		}
		found, err := list(ctx, reader, kind.apiVersion, kind.name, t.namespaces)
		if err != nil {
			return f, err
		}
		f.objects = append(f.objects, found...)
	}

	slices.SortFunc(f.objects, func(a, b object) int { return strings.Compare(a.id(), b.id()) })
	return f, nil
}

func (f fluxObjects) of(kind string) []object {
	return slices.DeleteFunc(slices.Clone(f.objects), func(o object) bool { return o.kind() != kind })
}

func (f fluxObjects) find(id string) object {
	if i := slices.IndexFunc(f.objects, func(o object) bool { return o.id() == id }); i >= 0 {
		return f.objects[i]
	}
	return nil
}

func suspended(o object) bool { return o.at("spec", "suspend") == true }
func ready(o object) bool     { return o.condition("Ready").text("status") == "True" }

func (f fluxObjects) failing() []object {
	return slices.DeleteFunc(slices.Clone(f.objects), func(o object) bool { return ready(o) || suspended(o) })
}

// pending names an object on which a controller has work to do, or nothing.
func (f fluxObjects) pending() string {
	for _, o := range f.objects {
		if !f.settled(o) {
			return o.id() + ": " + o.condition("Ready").text("reason") + ": " + o.condition("Ready").text("message")
		}
	}
	return ""
}

// settled says whether an object's controller has finished with it, in success or failure.
func (f fluxObjects) settled(o object) bool {
	condition := o.condition("Ready")
	switch {
	case o.annotation(held) != "":
		return true
	case o.deleting():
		return false
	case suspended(o):
		return true
	case condition == nil, condition.text("status") == "Unknown",
		condition.number("observedGeneration") != o.number("metadata", "generation"),
		o.annotation(requestedAt) != "" && o.annotation(requestedAt) != o.text("status", "lastHandledReconcileAt"):
		return false
	case condition.text("reason") == "DependencyNotReady":
		return f.blocked(o)
	}
	return f.hasSeenSource(o)
}

// hasSeenSource says whether the status of an object is about the current state of its source.
func (f fluxObjects) hasSeenSource(o object) bool {
	condition := o.condition("Ready")
	switch o.kind() {
	case "GitRepository":
		followsPush := o.text("spec", "url") == f.url && o.text("spec", "ref", "branch") == "main"
		return !ready(o) || !followsPush || o.text("status", "artifact", "revision") == f.revision
	case "Kustomization":
		source := f.source(o, "spec", "sourceRef")
		if strings.HasPrefix(condition.text("message"), "Source artifact not found") {
			return !ready(source)
		}
		// One whose source is gone notices that at its next interval.
		applied := o.text("status", "lastAppliedRevision")
		return !ready(o) || source == nil || applied == source.text("status", "artifact", "revision")
	case "HelmChart":
		source := f.source(o, "spec", "sourceRef")
		if condition.text("reason") == "NoSourceArtifact" {
			return !ready(source)
		}
		observed := o.text("status", "observedSourceArtifactRevision")
		return !ready(o) || source == nil || observed == source.text("status", "artifact", "revision")
	case "HelmRelease":
		return f.releaseSettled(o)
	default:
		return true
	}
}

// source returns the object that a reference field names, or nil.
func (f fluxObjects) source(o object, field ...string) object {
	ref := o.part(field...)
	return f.find(identity(ref.kind(), cmp.Or(ref.text("namespace"), o.namespace()), ref.text("name")))
}

// blocked says whether a dependency really is not ready, so that the next attempt will end as the last one did.
func (f fluxObjects) blocked(o object) bool {
	return slices.ContainsFunc(o.list("spec", "dependsOn"), func(ref object) bool {
		dependency := f.find(identity(o.kind(), cmp.Or(ref.text("namespace"), o.namespace()), ref.text("name")))
		return !ready(dependency) || suspended(dependency) || dependency.annotation(held) != ""
	})
}

// releaseSettled says whether a HelmRelease has reached its final result with the current chart.
func (f fluxObjects) releaseSettled(o object) bool {
	chart := f.find("HelmChart " + o.text("status", "helmChart"))
	if o.at("spec", "chartRef") != nil {
		chart = f.source(o, "spec", "chartRef")
	}

	switch o.condition("Ready").text("reason") {
	case "SourceNotReady", "ArtifactFailed":
		if chart == nil {
			return o.at("spec", "chartRef") != nil
		}
		return !ready(chart) || chart.annotation(held) != ""
	case "ValuesError", "AccessDenied":
		return true
	}
	if ready(chart) && o.text("status", "lastAttemptedRevision") != chart.text("status", "artifact", "revision") {
		return false
	}
	if ready(o) {
		return o.condition("Reconciling") == nil
	}

	// A failure that stored a release is remediated and retried until the release stalls. Any other is retried for
	// ever.
	storedFailures := o.number("status", "installFailures") + o.number("status", "upgradeFailures")
	return o.condition("Stalled") != nil || storedFailures == 0
}
