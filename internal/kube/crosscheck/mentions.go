package crosscheck

import (
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// findMentioned returns the words of the places, besides the known references, that may name an
// object in order to use it.
func (s *space) findMentioned(table *references.Table) references.Mentions {
	words := references.Mentions{}
	for _, n := range s.all {
		addArguments(words, n.pod)
		words.Add(n.at("rules")) // A Role names what it allows to read.
		if references.IsCustom(n.id.GroupKind) {
			own := references.Mentions{}
			own.Add(n.at("spec"))
			for _, p := range table.Provides(n.Unstructured, n.Namespace)[1:] {
				delete(own, p.Name)
			}
			maps.Copy(words, own)
		}
	}

	return words
}

// findPromised returns the words of the places that may name an object in order to create it: Jobs,
// and resources of unknown operators.
func (s *space) findPromised(table *references.Table) references.Mentions {
	words := references.Mentions{}
	for _, n := range s.operated {
		if !table.HasProviders(n.id.GroupKind) {
			words.Add(n.at("spec"))
		}
	}

	for _, n := range slices.Concat(s.byKind["Job.batch"], s.byKind["CronJob.batch"]) {
		addArguments(words, n.pod)
		s.addScripts(words, n)
	}

	for _, role := range s.byKind["Role.rbac.authorization.k8s.io"] {
		for _, rule := range role.items("rules") {
			if values.AnyString(rule.fields["verbs"], func(verb string) bool {
				return verb == "create" || verb == "update" || verb == "patch"
			}) {
				words.Add(rule.fields["resourceNames"])
			}
		}
	}

	return words
}

// addScripts adds the words of the scripts that a Job mounts from ConfigMaps, if they create Secrets.
func (s *space) addScripts(words references.Mentions, job *node) {
	for _, need := range job.needs {
		if need.Kind != "ConfigMap" {
			continue
		}
		for _, n := range s.byKind["ConfigMap"] {
			if n.id == need.ID && values.AnyString(n.at("data"), func(text string) bool {
				return strings.Contains(text, "create secret")
			}) {
				words.Add(n.at("data"))
			}
		}
	}
}

func addArguments(words references.Mentions, pod references.Pod) {
	for _, container := range pod.Containers() {
		words.Add([]any{container.Spec["command"], container.Spec["args"]})
		for _, variable := range values.MapsAt(container.Spec, "env") {
			words.Add(variable["value"])
		}
	}
}
