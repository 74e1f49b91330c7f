package crosscheck

import (
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Objects are also named in free text, such as the argument "--secret=db-tls". This file collects the words of such
// text, so that an object is not taken for unused or missing when a program may read or create it.

// findPossiblyUsedNames returns the words that may name an object in order to use it, outside the known reference
// fields. They come from the command lines and variables of containers, RBAC rules and custom resources.
func (ns *namespaceIndex) findPossiblyUsedNames(table *references.Table) references.Mentions {
	names := references.Mentions{}
	for _, obj := range ns.objects {
		addContainerWords(names, obj.pod)
		names.Add(obj.valueAt("rules")) // A Role lists the objects that it gives access to.

		if references.IsCustom(obj.id.GroupKind) {
			maps.Copy(names, namesUsedInSpec(table, obj))
		}
	}
	return names
}

// namesUsedInSpec returns the words in the spec of a custom resource, except for the names of the objects that it
// creates. For example, the secretName of a Certificate is not a use of that Secret.
func namesUsedInSpec(table *references.Table, obj *node) references.Mentions {
	names := references.Mentions{}
	names.Add(obj.valueAt("spec"))

	for _, provided := range table.Provides(obj.Unstructured, obj.Namespace) {
		if !provided.Itself {
			delete(names, provided.Name)
		}
	}
	return names
}

// findPossiblyCreatedNames returns the words that may name an object in order to create it.
// They come from the custom resources of unknown operators, from Jobs, and from Roles that allow writing.
func (ns *namespaceIndex) findPossiblyCreatedNames(table *references.Table) references.Mentions {
	names := references.Mentions{}
	for _, obj := range ns.operatorResources {
		if !table.HasProviders(obj.id.GroupKind) {
			names.Add(obj.valueAt("spec"))
		}
	}

	for _, job := range slices.Concat(ns.byKind["Job.batch"], ns.byKind["CronJob.batch"]) {
		addContainerWords(names, job.pod)
		ns.addScriptWords(names, job)
	}

	for _, role := range ns.byKind["Role.rbac.authorization.k8s.io"] {
		for _, rule := range role.itemsAt("rules") {
			if values.AnyString(rule.fields["verbs"], isWriteVerb) {
				names.Add(rule.fields["resourceNames"])
			}
		}
	}

	return names
}

func isWriteVerb(verb string) bool { return verb == "create" || verb == "update" || verb == "patch" }

// addScriptWords adds the words of each ConfigMap of a Job that has a script which creates Secrets,
// such as "kubectl create secret tls db-tls".
func (ns *namespaceIndex) addScriptWords(names references.Mentions, job *node) {
	createsSecret := func(script string) bool { return strings.Contains(script, "create secret") }

	for _, need := range job.needs {
		if need.Kind != "ConfigMap" {
			continue
		}

		for _, configMap := range ns.byKind["ConfigMap"] {
			if configMap.id == need.ID && values.AnyString(configMap.valueAt("data"), createsSecret) {
				names.Add(configMap.valueAt("data"))
			}
		}
	}
}

// addContainerWords adds the words in the commands, arguments and environment values of a pod's containers.
func addContainerWords(names references.Mentions, pod references.Pod) {
	for _, container := range pod.Containers() {
		names.Add(container.Spec["command"])
		names.Add(container.Spec["args"])
		for _, variable := range values.MapsAt(container.Spec, "env") {
			names.Add(variable["value"])
		}
	}
}
