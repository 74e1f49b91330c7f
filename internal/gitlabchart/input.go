package gitlabchart

import (
	"errors"

	"github.com/Masterminds/semver/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Input is all that the checks know of a release.
type Input struct {
	Current Revision
	// Previous is zero for an install.
	Previous     Previous
	Surroundings Surroundings
	Installer    Installer
	// Files lets several checks share the rendered files that they have parsed. It may be nil.
	Files *binding.Files
}

// Step is a version of GitLab's chart.
type Step struct {
	Version, AppVersion string
	// Unavailable says that the chart cannot be opened, and Resumed that the upgrade to it has begun.
	Unavailable, Resumed bool
}

// Revision is a chart with its values and objects.
type Revision struct {
	Step
	Key object.ReleaseKey
	// Chart is GitLab's, or wraps it.
	Chart *chart.Chart
	// Effective are the values of Chart, and Settings the same values as GitLab's chart sees them.
	Effective values.Effective
	Settings  settings.Release
	// Rendered is nil without a render.
	Rendered *render.Result
	// Unknown are the sources of further values that cannot be read.
	Unknown values.UnknownSources
	// Incomplete says that those sources can add objects or settings, so that nothing counts as missing.
	Incomplete bool
	// Doubt, if set, is the reason of a finding that those sources can prevent. Otherwise the reason names the source.
	Doubt finding.Doubt
	// Hidden says that some values come from a Secret, or that the audience may be unable to read them.
	Hidden bool
	// VersionRefused says that the version which the values select has an error already.
	VersionRefused bool
}

// Previous is the release that a change replaces. Its functions may render a chart or read a cluster.
type Previous struct {
	// Version is the chart that ran, and Migrated the last GitLab whose migrations may have started, or nil.
	Version  string
	Migrated *semver.Version
	// UpgradeBegun says that the change can no longer be taken back.
	UpgradeBegun bool
	// Edited returns the revision that the change edits, and Running the one with the chart that
	// runs. They differ while an upgrade waits. An unknown revision is zero.
	Edited, Running func() Revision
	// Objects returns those that the change is applied over. A cluster gives only kinds with immutable fields.
	Objects func() ([]*unstructured.Unstructured, error)
	// LastRender returns the rendered objects of all kinds, also where their values are not known.
	LastRender func() []*unstructured.Unstructured
	// Bindings returns where the data is on record. It is empty without a record.
	Bindings func() (binding.Set, error)
}

// withDefaults replaces each nil callback with one that answers "unknown", so that checks need no nil tests.
func (p Previous) withDefaults() Previous {
	if p.Edited == nil {
		p.Edited = func() Revision { return Revision{} }
	}
	if p.Running == nil {
		p.Running = func() Revision { return Revision{} }
	}
	if p.Objects == nil {
		// An empty list would let a change pass that was never compared.
		p.Objects = func() ([]*unstructured.Unstructured, error) {
			return nil, errors.New("the objects of the previous release are unknown")
		}
	}
	if p.LastRender == nil {
		p.LastRender = func() []*unstructured.Unstructured { return nil }
	}
	if p.Bindings == nil {
		p.Bindings = func() (binding.Set, error) { return binding.Set{}, nil }
	}
	return p
}

// AsPrevious takes a rendered revision for the release that runs.
func (r Revision) AsPrevious() Previous {
	migrated, _ := r.Migrates()
	itself := func() Revision { return r }
	return Previous{
		Version:    r.Version,
		Migrated:   migrated,
		Edited:     itself,
		Running:    itself,
		Objects:    func() ([]*unstructured.Unstructured, error) { return r.Rendered.Objects, nil },
		LastRender: func() []*unstructured.Unstructured { return r.Rendered.Objects },
		Bindings:   func() (binding.Set, error) { return binding.Set{}, nil },
	}
}

// Surroundings are the objects beside a release. No message quotes them: the audience may be unable to read them.
type Surroundings struct {
	// Get returns a Gateway or a class, and nil if it is missing or not known.
	Get func(kind, namespace, name string) *unstructured.Unstructured
	// List returns the objects of a kind that are not the release's, and whether all of them are known.
	List func(namespace string, kind schema.GroupKind) ([]*unstructured.Unstructured, bool)
	// Secret looks for a Secret in the release's namespace, and for a key unless that is empty.
	Secret func(name, key string) Presence
	// Forwards reports whether an ingress controller forwards a TCP port to a Service. It may be nil.
	Forwards func(service string) bool
	// Partial says that routes may exist which List does not return.
	Partial bool
	// Released are the known versions of the chart.
	Released []string
}

// withDefaults replaces each nil callback with one that knows of no objects.
func (s Surroundings) withDefaults() Surroundings {
	if s.Get == nil {
		s.Get = func(_, _, _ string) *unstructured.Unstructured { return nil }
	}
	if s.List == nil {
		s.List = func(string, schema.GroupKind) ([]*unstructured.Unstructured, bool) { return nil, false }
	}
	if s.Secret == nil {
		s.Secret = func(_, _ string) Presence { return Unknown }
	}
	if s.Forwards == nil {
		s.Forwards = func(string) bool { return false }
	}
	return s
}

// Presence says whether an object is there.
type Presence int

const (
	// Unknown means that it was not looked up, as in an offline check.
	Unknown Presence = iota
	// Missing means that it was looked up and not found.
	Missing
	// Present says that it is there.
	Present
	// Deferred says that this check reads no object of that kind, and the reconciler does.
	Deferred
	// WithoutKey says that a Secret is there and the key that was asked for is not.
	WithoutKey
)
