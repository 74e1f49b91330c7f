package render

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
)

const eventTest = "test"

// hookOf reads the hook annotations of an object. yes is false for an object that is no hook. A hook without events is
// one to drop; unknown then names the events that do not exist, and is empty for a test hook.
func hookOf(u *unstructured.Unstructured) (hook Hook, unknown []string, yes bool) {
	if !helm.IsHook(u) {
		return Hook{}, nil, false
	}
	for _, event := range commaList(deploy.Annotation(u, helm.AnnotationHook)) {
		switch {
		case isTestEvent(event):
		case knownEvent(event):
			hook.Events = append(hook.Events, event)
		default:
			unknown = append(unknown, event)
		}
	}
	if len(unknown) > 0 {
		// Helm drops such a hook as a whole, known events included.
		return Hook{}, unknown, true
	}
	hook.Object, hook.Weight, hook.DeletePolicies = u, helm.Weight(u), helm.DeletePolicies(u)
	return hook, nil, true
}

func isTestEvent(event string) bool { return event == eventTest || event == "test-success" }

func isTest(u *unstructured.Unstructured) bool {
	return slices.ContainsFunc(commaList(deploy.Annotation(u, helm.AnnotationHook)), isTestEvent)
}

func knownEvent(event string) bool {
	for _, when := range []string{"pre-", "post-"} {
		switch strings.TrimPrefix(event, when) {
		case event:
		case "install", "upgrade", "delete", "rollback":
			return true
		}
	}
	return false
}

// commaList takes a list of words apart, without blanks and in lower case.
func commaList(text string) []string {
	words := strings.Split(text, ",")
	for i, word := range words {
		words[i] = strings.ToLower(strings.TrimSpace(word))
	}
	return words
}

// sortHooks puts hooks into the order they run in: weight, then name, then the install order they come in.
func sortHooks(hooks []Hook) {
	slices.SortStableFunc(hooks, func(a, b Hook) int {
		return cmp.Or(cmp.Compare(a.Weight, b.Weight), cmp.Compare(a.Object.GetName(), b.Object.GetName()))
	})
}
