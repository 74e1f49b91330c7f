package gitlabchart

import (
	"cmp"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Installer describes the tool that installs GitLab's chart, such as the operator, Flux, Argo CD or Helm. The checks
// use it to predict the tool's behavior, and to point findings to the fields that its users write.
type Installer struct {
	Fields   Fields
	Audience Audience

	// Kind is the kind of the resource that declares the release, such as HelmRelease. It is empty if there is no
	// resource that the user can annotate.
	Kind string
	// Annotations are that resource's annotations, in which the user can accept a change.
	Annotations map[string]string
	// AcceptedBy says whether the user accepts a refused change with an annotation or with a flag.
	AcceptedBy binding.AcceptedBy
	// SkipsHooks is true if an upgrade does not run the chart's hooks.
	SkipsHooks bool

	// Operator is true for the operator, which upgrades one minor version at a time and does not install the chart's
	// bundled controllers. The remaining fields apply only to the operator.
	Operator bool
	// Steps are the chart versions of an upgrade, ending with the requested version.
	Steps []Step
	// FollowsPatches is true if spec.version selects new patch releases automatically.
	FollowsPatches bool
	// UpgradeGates are the fields that ask for a backup, a window or an approval before each upgrade.
	UpgradeGates []string
	// PatchGates are the UpgradeGates that a pinned patch must not skip. It may skip a window, which guards no data.
	PatchGates []string
	// BackupArgs are the user's arguments for backup-utility in the backup before an upgrade.
	BackupArgs []string
	// Adopts is true if the operator takes over a release that Helm installed.
	Adopts bool
	// GitalyKeptAhead is true if the user promises to upgrade an external Gitaly before GitLab.
	GitalyKeptAhead bool
}

// Fields names the fields of the installer's resource. A finding points to one of them if no single chart value
// causes it. The examples are from a GitLabCore.
type Fields struct {
	// Spec is the fallback for all findings, such as "spec".
	Spec string
	// Chart is for findings about the chart itself, such as "spec.version".
	Chart string
	// Version is for findings about an upgrade or a downgrade.
	Version string
	// Images is for findings about image tags, such as "spec.chart".
	Images string
	// Hostname is for findings about HTTP routes, such as "spec.hostname".
	Hostname string
	// Networking is for findings about SSH routes, such as "spec.networking".
	Networking string
	// Backup is the field that asks for a backup before upgrades. It is empty if no backup is requested.
	Backup string

	// Values is where advice tells the user to set chart values, such as "spec.chart.values".
	Values string
	// BackupArgs is where advice tells the user to add arguments for the backup before upgrades.
	BackupArgs string
	// Gateway is where advice tells the user to name a Gateway, such as "spec.networking.gateway".
	Gateway string
	// Issuers maps each field that creates a Gateway to the field that names its cert-manager issuer.
	Issuers map[string]string
}

// Audience says who reads the findings. A message never depends on data that its readers may have no access to.
type Audience int

const (
	// AnyCaller is the sender of an admission request, who is not necessarily the API server. The sender knows the
	// resource in the request and nothing else about the cluster.
	AnyCaller Audience = iota
	// ResourceReaders read the resource's status and events. They may read the ConfigMaps and resources next to it,
	// but no Secrets.
	ResourceReaders
	// FileOwner runs the CLI and has all the files that are checked.
	FileOwner
)

// NotByThisEdit is the reason for lowering an error to a warning when the stored spec has the same error.
func NotByThisEdit() finding.Doubt {
	return finding.Because("this edit does not cause it")
}

// PlaceChange points a finding about a change to the value at path. It calls lowerForDoubt if a source of values
// that could not be read can override that value.
func (i Installer) PlaceChange(revision Revision, fault finding.Fault, path values.Path) finding.Fault {
	fault = i.lowerIfUnknownIn(revision, fault, path)
	return i.placeAtValue(revision, fault, path)
}

// placeAtValue points a finding about a change to the value at path, or to the spec if the user wrote no such value.
func (i Installer) placeAtValue(revision Revision, fault finding.Fault, path values.Path) finding.Fault {
	fault.Transition = true

	origin := revision.Effective.Origin(path)
	switch {
	case path == nil || origin.Field == "":
		fault.Field = i.Fields.Spec
	case i.isReferenceHidden(origin):
		fault.Field = origin.In.Reference
	default:
		fault = fault.At(origin)
	}

	if i.Audience != FileOwner {
		return fault
	}

	// Secret values are masked even for the owner of the files.
	ownerValues := revision.Effective.ForOwner()
	masked := chartcheck.Masked([]finding.Fault{fault}, ownerValues, revision.Key.Name, revision.Key.Namespace)
	return masked[0]
}

// warning holds the parts from which Installer.warn builds a finding.
type warning struct {
	code finding.Code
	// id recognizes the same warning in another revision. Its digest becomes the finding's Value.
	id string
	// origin is the value that the warning points to. The zero Origin points to the spec.
	origin  values.Origin
	message string
	// remedy is the first way to resolve the warning. It is optional.
	remedy string
	// fixes are further ways to resolve the warning.
	fixes []finding.Fix
}

// warn builds the finding for a warning, without revealing where a hidden value is set.
func (i Installer) warn(w warning) finding.Fault {
	origin := w.origin
	if i.isReferenceHidden(origin) {
		origin = values.Origin{Field: origin.In.Reference}
	}

	fault := finding.Fault{Severity: finding.Warning, Code: w.code, Message: w.message, Value: finding.Digest(w.id)}
	return fault.Advise(w.remedy).WithFix(w.fixes...).At(i.visibleOrigin(origin))
}

// isReferenceHidden reports whether a value comes from valuesFrom, and the audience can read no referenced object.
func (i Installer) isReferenceHidden(origin values.Origin) bool {
	return origin.Kind == values.Reference && i.Audience == AnyCaller
}

// visibleOrigin shortens the origin of a value from a Secret to its valuesFrom entry, because the path of the value
// is content of the Secret too. An empty origin becomes the spec.
func (i Installer) visibleOrigin(origin values.Origin) values.Origin {
	if origin.Sensitive && i.Audience != FileOwner {
		origin = values.Origin{Field: origin.In.Reference}
	}
	origin.Field = cmp.Or(origin.Field, i.Fields.Spec)
	return origin
}

// isPlaceholder reports whether the installer replaces a text, such as Flux's ${DOMAIN}, before the chart gets it.
func (i Installer) isPlaceholder(text string) bool {
	return !i.Operator && values.Unknown(text)
}

// isHelmCommand reports whether the checks run for "portcullis helm", the only installer that accepts changes by flag.
func (i Installer) isHelmCommand() bool {
	return i.AcceptedBy == binding.ByFlag
}
