package gitops

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// syncOption is one that Argo CD 3.5 reads.
type syncOption struct {
	name string
	// values include those that say the default.
	values string
	// onObjects says that it is read from the annotation of an object too.
	onObjects bool
}

func syncOptions() []syncOption {
	const boolean = "true false"
	return []syncOption{
		{"ApplyOutOfSyncOnly", boolean, false},
		{"ClientSideApplyMigration", boolean, false},
		{"CreateNamespace", boolean, false},
		{"Delete", "true false confirm", true},
		{"FailOnSharedResource", boolean, false},
		{"Force", boolean, true},
		{"Prune", "true false confirm", true},
		{"PruneLast", boolean, true},
		{"PrunePropagationPolicy", "foreground background orphan", false},
		{"Replace", boolean, true},
		{"RespectIgnoreDifferences", boolean, false},
		{"ServerSideApply", boolean, true},
		{"SkipDryRunOnMissingResource", boolean, true},
		{"Validate", boolean, true},
	}
}

// policyField returns the field of syncPolicy that was written as an option, or nil.
func policyField(written string) values.Path {
	name, _, _ := strings.Cut(written, "=")
	switch strings.ToLower(name) {
	case "allowempty":
		return values.Path{"automated", "allowEmpty"}
	case "selfheal":
		return values.Path{"automated", "selfHeal"}
	case "retry":
		return values.Path{"retry"}
	}
	return nil
}

// IgnoredSyncOption says why Argo CD silently ignores an item of syncOptions, or of the annotation
// of an object, and what to do. Both are empty for one that it reads.
func IgnoredSyncOption(written string, onObject bool) (problem, remedy string) {
	if written == "" || argosource.Undecided(written) {
		return "", ""
	}

	problem = fmt.Sprintf("Argo CD ignores the sync option %q", written)
	name, value, _ := strings.Cut(strings.Replace(written, ":", "=", 1), "=")
	name, value = strings.ToLower(strings.TrimSpace(name)), strings.ToLower(strings.Trim(value, ` "'`))
	const typos = 2
	distance := func(o syncOption) int { return finding.Distance(name, strings.ToLower(o.name), typos) }
	options := syncOptions()
	if i := slices.IndexFunc(options, func(o syncOption) bool { return strings.ToLower(o.name) == name }); i >= 0 {
		options = options[i : i+1]
	}

	option := slices.MinFunc(options, func(a, b syncOption) int { return distance(a) - distance(b) })
	allowed := strings.Fields(option.values)
	switch {
	case strings.Contains(written, ","):
		return problem, "write each option as an item of its own"
	case name == "serversidediff":
		return problem, "it belongs in the annotation " + argocd.AnnotationCompareOptions
	case policyField(written) != nil:
		return problem, "remove it; that setting is the field " + policyField(
			written,
		).Under("spec.syncPolicy") +
			" of the Application"
	case distance(option) > typos:
		return problem, "remove it"
	case !slices.Contains(allowed, value):
		return problem, "write " + option.name + "= with one of " + strings.Join(allowed, ", ")
	case written != option.name+"="+value:
		return problem, finding.DidYouMean(option.name + "=" + value)
	case onObject && !option.onObjects:
		return problem + " on an object", "move it to spec.syncPolicy.syncOptions of the Application"
	}

	return "", ""
}
