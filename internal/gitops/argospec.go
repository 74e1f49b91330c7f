package gitops

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// specFaults returns what makes Argo CD refuse the spec as a whole, and the sync options that it ignores.
func (a application) specFaults() []finding.Fault {
	var out layers
	destination := fields(a.resource.Object).sub("spec").sub("destination")
	name := destination.text("name")
	server := destination.text("server")
	switch {
	case name != "" && server != "" && !a.mayBeEmpty(name) && !a.mayBeEmpty(server):
		out.fault(
			finding.Error,
			finding.FieldInvalid,
			a.field+".destination.name",
			"a destination cannot have both name and server",
		)
		out.advise("remove one of the two")
	case name == "" && server == "" && a.isWhole():
		out.faults = lacking(
			chartcheck.Fault(
				finding.Error,
				finding.FieldInvalid,
				a.field+".destination",
				"a destination needs server or name",
			),
		)
	case !a.assumed && !mayBeAmong(ArgoCDOf(a.facts).DeclaredClusters(), name, server):
		out.fault(
			finding.Error,
			finding.ReferenceMissing,
			a.field+".destination",
			fmt.Sprintf("cluster %q is not registered with Argo CD", name+server),
		)
		out.advise("correct it, or add it to argocd.clusters in .portcullis.yaml")
	}

	refs := map[string]bool{}
	for _, source := range a.sources {
		ref := fields(source.Spec).text("ref")
		field := source.Field.Under(a.field) + ".ref"
		switch {
		case ref == "" || argosource.Undecided(ref):
		case !validRef.MatchString(ref):
			out.fault(finding.Error, finding.FieldInvalid, field, `may only have letters, digits, "_" and "-"`)
		case refs[ref]:
			out.fault(finding.Error, finding.FieldInvalid, field, fmt.Sprintf("another source has ref %q", ref))
			out.advise("give each source a ref of its own")
		}
		refs[ref] = true
	}

	for i, option := range fields(a.resource.Object).sub("spec").sub("syncPolicy").texts("syncOptions") {
		if problem, remedy := IgnoredSyncOption(option, false); problem != "" {
			out.fault(finding.Warning, finding.FieldUnknown, item(a.field+".syncPolicy.syncOptions", i), problem)
			out.advise(remedy)
			if meant := policyField(option); meant != nil {
				set := values.At(values.At(a.resource.Object, "spec", "syncPolicy"), meant...)
				out.faults[len(out.faults)-1].Minor = strings.HasSuffix(option, "=true") && set != nil && set != false
			}
		}
	}

	return out.faults
}

// mayBeAmong reports whether a destination may be Argo CD's own cluster or one of a complete list,
// which is nil if it is not known.
func mayBeAmong(clusters []applicationset.Cluster, name, server string) bool {
	if clusters == nil || name+server == "" || argosource.Undecided(name+server) {
		return true
	}
	local := applicationset.Cluster{Name: argocd.LocalName, Server: argocd.LocalServer}
	return slices.ContainsFunc(append(slices.Clip(clusters), local), func(c applicationset.Cluster) bool {
		return c.Name == name ||
			(server != "" && (applicationset.HasMark(c.Server) || strings.TrimRight(c.Server, "/") == strings.TrimRight(server, "/")))
	})
}

var validRef = regexp.MustCompile(`^[a-zA-Z0-9_-]+$`)

// isWhole reports whether a field that the spec does not have is really missing. One without a
// project or destination is a patch, or its schema refuses it.
func (a application) isWhole() bool {
	spec := fields(a.resource.Object).sub("spec")
	return !a.partial && spec["project"] != nil && spec["destination"] != nil
}

func (a application) mayBeEmpty(text string) bool { return a.partial || argosource.Undecided(text) }

// incomplete returns what a source lacks.
func (a application) incomplete(source argosource.Source, field string) []finding.Fault {
	spec := fields(source.Spec)
	several := source.Field[0] == "sources"
	if !a.isWhole() || source.Field[0] == "sourceHydrator" {
		return nil
	}

	var out layers
	switch {
	case source.Spec == nil:
		out.fault(finding.Error, finding.FieldInvalid, a.field, "an Application needs source or sources")
	case spec["repoURL"] == "": // Its schema reports one that is absent.
		out.fault(finding.Error, finding.FieldInvalid, field+".repoURL", "must not be empty")
	case spec.text("path")+spec.text("chart") == "" && (!several || spec.text("ref") == ""):
		needs := "path or chart"
		if several {
			needs = "path, chart or ref"
		}
		out.fault(finding.Error, finding.FieldInvalid, field, "a source needs "+needs)
		out.advise(`for the root of a repository, set path: "."`)
	case spec.text("chart") != "" && spec.text("targetRevision") == "":
		out.fault(finding.Error, finding.FieldInvalid, field+".targetRevision", "must be set for a chart")
		out.advise(`set its version, or "*" for the newest`)
	}

	return lacking(out.faults...)
}

// lacking marks faults that further values of a chart which renders the resource could resolve.
func lacking(faults ...finding.Fault) []finding.Fault {
	for i := range faults {
		faults[i].Lacking = true
	}
	return faults
}

// refusedPath returns why Argo CD does not open the folder of a source, empty if it does.
func refusedPath(source argosource.Source) (problem, remedy string) {
	written := values.StringAt(source.Spec, "path")
	switch {
	case source.Dir == "":
		return "", ""
	case path.IsAbs(written):
		return "must not be absolute", fmt.Sprintf("write %q", source.Dir)
	case leavesRoot(written):
		return "leads out of the repository", ""
	}
	return "", ""
}

// leavesRoot reports whether the parts of a path, joined below a root, lead above it.
func leavesRoot(parts ...string) bool {
	joined := path.Join(append([]string{"."}, parts...)...)
	return joined == ".." || strings.HasPrefix(joined, "../")
}
