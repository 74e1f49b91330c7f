package gitlabchart

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// bundledServerFaults warns of an external server beside the chart's own, which charts before 10 install by default.
func bundledServerFaults(r *review) []finding.Fault {
	var faults []finding.Fault
	for _, server := range []struct{ external, install, name string }{
		{"global.psql.host", "postgresql.install", "PostgreSQL"},
		{"global.redis.host", "redis.install", "Redis"},
		{"global.appConfig.object_store.connection.secret", "global.minio.enabled", "MinIO, where backups go by default"},
	} {
		named, _ := r.Settings.Written(server.external)
		// A switch that is written is a choice, as while data is moved from one server to the other.
		_, chosen := r.Settings.Written(server.install)
		if named == nil || named == "" || chosen || r.Settings.Value(server.install) != true {
			continue
		}
		f := finding.Fault{Severity: finding.Warning, Code: finding.BundledServer}
		f.Message = "names an external server, but the chart still installs its bundled " + server.name
		f = f.Advise(
			"once the bundled server holds no data that you need, set " + server.install + ": false in " + r.Fields.Values,
		)
		faults = append(faults, f.At(r.originOf(server.external)))
	}

	return faults
}

// removedServerFaults keeps a change from removing a server that GitLab still needs.
func removedServerFaults(r *review) []finding.Fault {
	const unchecked = " could not be read, so the removal of bundled servers is not checked"
	applied, err := r.Previous.Objects()
	if err != nil {
		return notCompared("the live objects" + unchecked)
	}

	servers := removal.Servers(applied, r.Rendered.Objects)
	if len(servers) == 0 {
		return nil
	}

	removals := binding.StillUsed(servers, r.Rendered.Objects, r.Key.Namespace)
	if changesMajor(r.Previous.Version, r.Version) {
		before, err := previousBindings(r)
		if err != nil {
			return notCompared("the record of GitLab's databases and stores" + unchecked)
		}
		removals = append(removals, binding.LeftTooLate(servers, binding.Compare(before, r.bindingsOf(r.Revision)))...)
	}

	var out []finding.Fault
	for _, removed := range removals {
		if !removed.Accepted(r.Annotations[binding.AnnotationAccept]) {
			out = append(out, removalFault(r, removed, applied))
		}
	}

	return out
}

func removalFault(r *review, removed binding.Removal, applied []*unstructured.Unstructured) finding.Fault {
	removed.AcceptedBy = r.AcceptedBy
	cause := removed.Cause(r.Effective)
	f := r.placeAt(r.Revision, lowerUncertainRemoval(r, removed, cause), cause)
	if cause == nil && changesMajor(r.Previous.Version, r.Version) {
		f.Field = r.Fields.Version
	}

	switch {
	case f.Severity != finding.Error:
	case r.Previous.UpgradeBegun: // To block it would not bring the server back.
		return f.Lower(finding.Because("the upgrade has begun"))
	case wasRemoved(r, removed, applied):
		return f.Lower(NotByThisEdit())
	}

	return f
}

// lowerUncertainRemoval returns the finding of a removal, as a warning if unknown values can keep the server or do
// without it.
func lowerUncertainRemoval(r *review, removed binding.Removal, cause values.Path) finding.Fault {
	f := removed.Fault()
	deciding := serverValues(removed.Service)

	switch {
	case r.Operator:
		return r.lowerIfUnknown(f, cause)
	case removed.Data != "": // No value of the new revision brings the server back.
		return r.lowerIfWasUnknown(f, deciding)
	}

	return r.lowerIfEitherUnknown(f, deciding)
}

// wasRemoved reports whether the edited revision makes the same removal. Other edits stay possible while that is
// blocked.
func wasRemoved(r *review, removed binding.Removal, applied []*unstructured.Unstructured) bool {
	old := r.Previous.Edited()
	if old.Rendered == nil {
		return false
	}
	servers := slices.DeleteFunc(removal.Servers(applied, old.Rendered.Objects), func(s removal.Server) bool {
		return s.Service.GetName() != removed.Service
	})
	if removed.Data != "" {
		return changesMajor(r.Previous.Version, old.Version) && len(servers) > 0
	}
	return len(binding.StillUsed(servers, old.Rendered.Objects, old.Key.Namespace)) > 0
}

func changesMajor(from, to string) bool {
	major, _, _ := strings.Cut(from, ".")
	return !strings.HasPrefix(to, major+".")
}

// HasExternalGitaly reports whether GitLab has a storage on a Gitaly or Praefect that the release does not run.
func HasExternalGitaly(release settings.Release) bool {
	storages, _ := release.Value("global.gitaly.external").([]any)
	host := release.Value("global.gitaly.host")
	return len(storages) > 0 || (host != nil && host != "")
}

// externalGitalyFaults warns of an upgrade to a new minor, because the release does not upgrade such a Gitaly.
func externalGitalyFaults(r *review) []finding.Fault {
	from := r.Previous.Version
	newMinor := versioning.Older(from, r.Version) && versioning.GitLabMinor(from) != versioning.GitLabMinor(r.Version)
	if !newMinor || r.GitalyKeptAhead || !HasExternalGitaly(r.Settings) {
		return nil
	}

	f := finding.Fault{
		Severity:   finding.Warning,
		Code:       finding.ExternalGitalyNotUpgraded,
		Field:      r.Fields.Chart,
		Transition: true,
		Message:    "a Gitaly outside the release must be upgraded before GitLab",
		Remedy:     "upgrade it to " + versioning.GitLabMinor(r.Version) + " first",
	}
	if r.Operator {
		f.Message += ", so each new minor waits for approval"
		f.Remedy = "upgrade it and approve the upgrade, one minor at a time"
		f = f.WithFix(GitalyKeptAheadFix())
	}

	return []finding.Fault{f}
}
