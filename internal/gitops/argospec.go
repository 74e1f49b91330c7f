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

// validRef matches the names that Argo CD accepts in the ref field of a source, such as "values".
var validRef = regexp.MustCompile(`^[a-zA-Z0-9_-]+$`)

// specFaults checks the rules for an Application that its CRD schema does not express. It returns errors for a spec
// that Argo CD refuses as a whole, and warnings for sync options that Argo CD ignores.
func (a application) specFaults() []finding.Fault {
	return slices.Concat(a.checkDestination(), a.checkSourceRefs(), a.checkSyncOptions())
}

// checkDestination checks that the destination selects a registered cluster, either by name or by server.
func (a application) checkDestination() []finding.Fault {
	field := a.field + ".destination"
	destination := a.specFields().sub("destination")
	name := destination.text("name")
	server := destination.text("server")

	if a.isCertainlySet(name) && a.isCertainlySet(server) {
		fault := invalidFieldFault(field+".name", "a destination cannot have both name and server")
		fault.Remedy = "remove one of the two"
		return []finding.Fault{fault}
	}

	if name == "" && server == "" && a.hasCompleteSpec() {
		return []finding.Fault{missingFieldFault(field, "a destination needs server or name")}
	}

	// An assumed Application may never be generated, so its cluster need not exist.
	if a.assumed || mayBeRegistered(ArgoCDOf(a.facts).DeclaredClusters(), name, server) {
		return nil
	}

	message := fmt.Sprintf("cluster %q is not registered with Argo CD", name+server)
	fault := chartcheck.Fault(finding.Error, finding.ReferenceMissing, field, message)
	fault.Remedy = "correct it, or add it to argocd.clusters in .portcullis.yaml"
	return []finding.Fault{fault}
}

// mayBeRegistered reports whether a destination may be Argo CD's own cluster or one of the declared clusters.
// If declared is nil, the clusters are unknown and any destination may be registered.
func mayBeRegistered(declared []applicationset.Cluster, name, server string) bool {
	destination := name + server
	if declared == nil || destination == "" || argosource.Undecided(destination) {
		return true
	}

	mayMatch := func(cluster applicationset.Cluster) bool {
		if cluster.Name == name {
			return true
		}
		if server == "" {
			return false
		}

		isServerUnknown := applicationset.HasMark(cluster.Server)
		return isServerUnknown || strings.TrimRight(cluster.Server, "/") == strings.TrimRight(server, "/")
	}

	local := applicationset.Cluster{Name: argocd.LocalName, Server: argocd.LocalServer}
	return slices.ContainsFunc(declared, mayMatch) || mayMatch(local)
}

// checkSourceRefs checks that the ref of each source is valid and unique.
func (a application) checkSourceRefs() []finding.Fault {
	var faults []finding.Fault
	seen := map[string]bool{}
	for _, source := range a.sources {
		ref := fields(source.Spec).text("ref")
		if ref == "" || argosource.Undecided(ref) {
			continue
		}

		field := source.Field.Under(a.field) + ".ref"
		if !validRef.MatchString(ref) {
			faults = append(faults, invalidFieldFault(field, `may only have letters, digits, "_" and "-"`))
			continue
		}

		if seen[ref] {
			fault := invalidFieldFault(field, fmt.Sprintf("another source has ref %q", ref))
			fault.Remedy = "give each source a ref of its own"
			faults = append(faults, fault)
		}
		seen[ref] = true
	}

	return faults
}

// checkSyncOptions warns about each item of syncPolicy.syncOptions that Argo CD ignores.
func (a application) checkSyncOptions() []finding.Fault {
	const onObject = false

	var faults []finding.Fault
	for i, option := range a.specFields().sub("syncPolicy").texts("syncOptions") {
		problem, remedy := IgnoredSyncOption(option, onObject)
		if problem == "" {
			continue
		}

		field := item(a.field+".syncPolicy.syncOptions", i)
		fault := chartcheck.Fault(finding.Warning, finding.FieldUnknown, field, problem)
		fault.Remedy = remedy
		fault.Minor = a.repeatsSyncPolicy(option)
		faults = append(faults, fault)
	}

	return faults
}

// repeatsSyncPolicy reports whether an ignored option asks for a setting that syncPolicy already enables,
// such as SelfHeal=true next to "automated.selfHeal: true".
func (a application) repeatsSyncPolicy(option string) bool {
	field := syncPolicyFieldFor(option)
	if field == nil || !strings.HasSuffix(option, "=true") {
		return false
	}

	syncPolicy := values.At(a.resource.Object, "spec", "syncPolicy")
	setting := values.At(syncPolicy, field...)
	return setting != nil && setting != false
}

// incomplete reports the first required field that a source is missing.
func (a application) incomplete(source argosource.Source, field string) []finding.Fault {
	if !a.hasCompleteSpec() || source.Field[0] == "sourceHydrator" {
		return nil
	}

	spec := fields(source.Spec)
	isMultiSource := source.Field[0] == "sources"
	hasChart := spec.text("chart") != ""
	hasPath := spec.text("path") != ""
	hasRef := isMultiSource && spec.text("ref") != ""

	var fault finding.Fault
	switch {
	case source.Spec == nil:
		fault = missingFieldFault(a.field, "an Application needs source or sources")
	case spec["repoURL"] == "": // The schema check reports an absent repoURL.
		fault = missingFieldFault(field+".repoURL", "must not be empty")
	case !hasPath && !hasChart && !hasRef:
		choices := "path or chart"
		if isMultiSource {
			choices = "path, chart or ref"
		}
		fault = missingFieldFault(field, "a source needs "+choices)
		fault.Remedy = `for the root of a repository, set path: "."`
	case hasChart && spec.text("targetRevision") == "":
		fault = missingFieldFault(field+".targetRevision", "must be set for a chart")
		fault.Remedy = `set its version, or "*" for the newest`
	default:
		return nil
	}

	return []finding.Fault{fault}
}

// refusedPath explains why Argo CD refuses the path of a source. Both results are empty for a valid path.
func refusedPath(source argosource.Source) (problem, remedy string) {
	if source.Dir == "" {
		return "", ""
	}

	sourcePath := values.StringAt(source.Spec, "path")
	if path.IsAbs(sourcePath) {
		return "must not be absolute", fmt.Sprintf("write %q", source.Dir)
	}
	if escapesRoot(sourcePath) {
		return "leads out of the repository", ""
	}

	return "", ""
}

// escapesRoot reports whether the joined path elements lead above their root, as "web" and "../../x" do.
func escapesRoot(elements ...string) bool {
	joined := path.Join(append([]string{"."}, elements...)...)
	return joined == ".." || strings.HasPrefix(joined, "../")
}

// hasCompleteSpec reports whether the whole spec is known, so that an absent field is really missing.
// A spec without a project or a destination is either a patch or already refused by the schema check.
func (a application) hasCompleteSpec() bool {
	spec := a.specFields()
	return !a.partial && spec["project"] != nil && spec["destination"] != nil
}

// isCertainlySet reports whether a field has a value that no patch or unknown parameter can make empty.
func (a application) isCertainlySet(value string) bool {
	return value != "" && !a.partial && !argosource.Undecided(value)
}

func (a application) specFields() fields {
	return fields(a.resource.Object).sub("spec")
}

func invalidFieldFault(field, message string) finding.Fault {
	return chartcheck.Fault(finding.Error, finding.FieldInvalid, field, message)
}

// missingFieldFault returns the error for a missing field. It is marked as Lacking because, if a chart renders the
// Application, further values of that chart could supply the field.
func missingFieldFault(field, message string) finding.Fault {
	fault := invalidFieldFault(field, message)
	fault.Lacking = true
	return fault
}
