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

// maxSyncOptionTypos is the largest edit distance at which a name counts as a misspelled sync option.
const maxSyncOptionTypos = 2

// IgnoredSyncOption explains why Argo CD silently ignores a sync option, such as the misspelled CreateNamespce=true,
// and how to correct it. Both results are empty for a valid option, and for text that only the cluster can resolve.
// onObject is true if the option is in the annotation of an object rather than in the syncOptions of an Application.
func IgnoredSyncOption(text string, onObject bool) (problem, remedy string) {
	if text == "" || argosource.Undecided(text) {
		return "", ""
	}

	problem = fmt.Sprintf("Argo CD ignores the sync option %q", text)
	if strings.Contains(text, ",") {
		return problem, "write each option as an item of its own"
	}

	name, value := parseSyncOption(text)
	if name == "serversidediff" {
		return problem, "it belongs in the annotation " + argocd.AnnotationCompareOptions
	}
	if path := syncPolicyFieldFor(text); path != nil {
		field := path.Under("spec.syncPolicy")
		return problem, "remove it; that setting is the field " + field + " of the Application"
	}

	option, found := findSyncOption(name)
	if !found {
		return problem, "remove it"
	}
	if !slices.Contains(option.values, value) {
		return problem, "write " + option.name + "= with one of " + strings.Join(option.values, ", ")
	}
	if exactSpelling := option.name + "=" + value; text != exactSpelling {
		return problem, finding.DidYouMean(exactSpelling)
	}
	if onObject && !option.allowedOnObjects {
		return problem + " on an object", "move it to spec.syncPolicy.syncOptions of the Application"
	}

	return "", ""
}

// parseSyncOption splits an option into its lower-case name and value.
// It is more lenient than Argo CD, so that the intent of a mistake such as `Prune: "False"` is recognised.
func parseSyncOption(text string) (name, value string) {
	assignment := strings.Replace(text, ":", "=", 1)
	name, value, _ = strings.Cut(strings.ToLower(assignment), "=")
	return strings.TrimSpace(name), strings.Trim(value, ` "'`)
}

// syncPolicyFieldFor returns the field of spec.syncPolicy that the user mistook for a sync option,
// such as automated.selfHeal for SelfHeal=true. It returns nil for any other option.
func syncPolicyFieldFor(option string) values.Path {
	name, _, _ := strings.Cut(option, "=")
	switch strings.ToLower(name) {
	case "allowempty":
		return values.Path{"automated", "allowEmpty"}
	case "selfheal":
		return values.Path{"automated", "selfHeal"}
	case "retry":
		return values.Path{"retry"}
	default:
		return nil
	}
}

// syncOption describes a sync option that Argo CD supports.
type syncOption struct {
	name string
	// values are the accepted values, including the value that only restates the default.
	values []string
	// allowedOnObjects is true if Argo CD also reads the option from the annotation of an object.
	allowedOnObjects bool
}

// findSyncOption returns the supported option that is closest to a lower-case name, and whether it is close enough.
func findSyncOption(name string) (syncOption, bool) {
	options := supportedSyncOptions()

	// Most names are spelled correctly, and then no edit distances are needed.
	for _, option := range options {
		if strings.ToLower(option.name) == name {
			return option, true
		}
	}

	distance := func(option syncOption) int {
		return finding.Distance(name, strings.ToLower(option.name), maxSyncOptionTypos)
	}
	closest := slices.MinFunc(options, func(a, b syncOption) int { return distance(a) - distance(b) })
	return closest, distance(closest) <= maxSyncOptionTypos
}

// supportedSyncOptions returns the sync options of Argo CD 3.5.
func supportedSyncOptions() []syncOption {
	boolean := []string{"true", "false"}
	booleanOrConfirm := []string{"true", "false", "confirm"}

	return []syncOption{
		{name: "ApplyOutOfSyncOnly", values: boolean},
		{name: "ClientSideApplyMigration", values: boolean},
		{name: "CreateNamespace", values: boolean},
		{name: "Delete", values: booleanOrConfirm, allowedOnObjects: true},
		{name: "FailOnSharedResource", values: boolean},
		{name: "Force", values: boolean, allowedOnObjects: true},
		{name: "Prune", values: booleanOrConfirm, allowedOnObjects: true},
		{name: "PruneLast", values: boolean, allowedOnObjects: true},
		{name: "PrunePropagationPolicy", values: []string{"foreground", "background", "orphan"}},
		{name: "Replace", values: boolean, allowedOnObjects: true},
		{name: "RespectIgnoreDifferences", values: boolean},
		{name: "ServerSideApply", values: boolean, allowedOnObjects: true},
		{name: "SkipDryRunOnMissingResource", values: boolean, allowedOnObjects: true},
		{name: "Validate", values: boolean, allowedOnObjects: true},
	}
}
