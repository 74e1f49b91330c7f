package gitlabchart

import (
	"cmp"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Installer is how the ways to install GitLab differ.
type Installer struct {
	Fields   Fields
	Audience Audience
	// Kind is that of the resource whose Annotations accept a change. It is empty if the user can write none.
	Kind        string
	Annotations map[string]string
	AcceptedBy  binding.AcceptedBy
	// SkipsHooks says that an upgrade does not run the chart's hooks.
	SkipsHooks bool
	// Operator says that the operator installs it: one minor at a time, and without the bundled controllers.
	Operator bool
	// Steps are the charts that the operator goes through, the requested one last.
	Steps []Step
	// FollowsPatches, Adopts and GitalyKeptAhead are options of a GitLabCore.
	FollowsPatches, Adopts, GitalyKeptAhead bool
}

// Fields are the installer's names.
type Fields struct {
	// These take the findings that no value causes.
	Spec, Chart, Version, Images, Hostname, Networking string
	// Values and Gateway are named by advice.
	Values, Gateway string
	// Backup has asked for a backup before upgrades, or is empty.
	Backup string
	// Issuers has the field for cert-manager's issuer, by the field that creates a Gateway.
	Issuers map[string]string
}

// Audience is who reads the messages of a check. A message never depends on what they may be unable to read themselves.
type Audience int

const (
	// AnyCaller is who sends a review to the webhook: nothing proves that it comes from the API server. They know the
	// resource they sent, and nothing else of the cluster.
	AnyCaller Audience = iota
	// ResourceReaders read the status and the events of the resource. They may read the ConfigMaps and resources beside
	// it, and no Secret.
	ResourceReaders
	// FileOwner holds the files that everything comes from.
	FileOwner
)

// NotByThisEdit is the doubt about a hazard that the stored spec has too.
func NotByThisEdit() finding.Doubt { return finding.Because("this edit does not cause it") }

// PlaceChange puts the finding of a change at its value. It is a warning if an unknown source can set that value.
func (i Installer) PlaceChange(r Revision, f finding.Fault, path values.Path) finding.Fault {
	return i.placeAt(r, r.lowerIfUnknown(f, path), path)
}

// placeAt puts the finding of a change at a value, or at the spec if the path is nil.
func (i Installer) placeAt(r Revision, f finding.Fault, path values.Path) finding.Fault {
	f.Field = i.Fields.Spec
	f.Transition = true
	origin := r.Effective.Origin(path)
	switch {
	case path == nil || origin.Field == "":
	case origin.Kind == values.Reference && i.Audience == AnyCaller:
		f.Field = origin.In.Reference
	default:
		f = f.At(origin)
	}

	if i.Audience == FileOwner {
		f = chartcheck.Masked([]finding.Fault{f}, r.Effective.ForOwner(), r.Key.Name, r.Key.Namespace)[0]
	}

	return f
}

// warn returns a warning at a value. A value that the audience may be unable to read is named by its reference.
func (i Installer) warn(code finding.Code, id string, origin values.Origin, message, remedy string) finding.Fault {
	if (origin.Kind == values.Reference && i.Audience == AnyCaller) || (origin.Sensitive && i.Audience != FileOwner) {
		origin = values.Origin{Field: origin.In.Reference}
	}
	origin.Field = cmp.Or(origin.Field, i.Fields.Spec)
	f := finding.Fault{Severity: finding.Warning, Code: code, Message: message, Value: finding.Digest(id)}
	return f.Advise(remedy).At(origin)
}

// isPlaceholder reports whether a text is replaced before the chart gets it.
func (i Installer) isPlaceholder(text string) bool { return !i.Operator && values.Unknown(text) }
