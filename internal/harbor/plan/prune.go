package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	movedProjectNote = "Project %s/%s is taken to move, since the resources name its project; " +
		"it is pruned with what refers to it. If it stays, the new Project reports OwnedByAnother."

	notPrunedNote = "Namespaces that the resources do not use were not pruned: %s. " +
		"To plan their deletions, add --all-namespaces; if they belong to others, leave them out of --existing."
)

// prune marks the existing resources that are missing from the manifests as deleted, as a GitOps tool would.
//
// A namespace that the manifests do not use may belong to another repository. Unless AllNamespaces is set, prune
// deletes only moved Projects and their contents there, and names the namespace in a note if resources remain.
func (p *planner) prune(usedNamespaces map[string]bool, usedConnections map[resourceKey]bool) error {
	movedProjects := p.findMovedProjects(usedNamespaces)
	skippedNamespaces := map[string]bool{}

	for _, key := range sortedKeys(p.cluster.objects) {
		isApplied := p.entries[key] != nil
		isClusterScoped := key.namespace == ""
		if isApplied || isClusterScoped || key.kind == "Secret" {
			continue
		}
		if usedConnections[key] {
			continue // The manifests use this connection without defining it, so it is managed elsewhere.
		}

		resource := p.cluster.objects[key]
		project := resourceKey{kind: "Project", namespace: key.namespace, name: rules.ProjectOf(resource.Object).Name}
		isMoved := movedProjects[key] || movedProjects[project]

		if p.AllNamespaces || usedNamespaces[key.namespace] || isMoved {
			if err := p.markDeleted(key, resource); err != nil {
				return err
			}
		} else if p.hasHarborObject(key.kind) {
			skippedNamespaces[key.namespace] = true
		}
	}

	for _, key := range sortedKeys(movedProjects) {
		p.notes = append(p.notes, fmt.Sprintf(movedProjectNote, key.namespace, key.name))
	}

	p.notPruned = slices.Sorted(maps.Keys(skippedNamespaces))
	if len(p.notPruned) > 0 {
		p.notes = append(p.notes, fmt.Sprintf(notPrunedNote, strings.Join(p.notPruned, ", ")))
	}

	return nil
}

// markDeleted adds an entry for a pruned resource and sets its deletion timestamp, so that its deletion is planned.
func (p *planner) markDeleted(key resourceKey, resource *unstructured.Unstructured) error {
	entry := newEntry(key)
	entry.deletionBlocked = isDeletionBlocked(resource)
	p.entries[key] = entry

	resource.SetDeletionTimestamp(&metav1.Time{Time: p.Now()})
	return p.cluster.put(resource)
}

// findMovedProjects returns the existing Projects outside usedNamespaces that name the same Harbor project as a new
// Project in the manifests. It returns none if all namespaces are pruned anyway.
func (p *planner) findMovedProjects(usedNamespaces map[string]bool) map[resourceKey]bool {
	if p.AllNamespaces {
		return nil
	}

	added := map[harborProject]bool{}
	for key := range p.entries {
		resource := p.cluster.objects[key]
		isNew := resource != nil && p.previous[key] == nil
		if key.kind == "Project" && isNew {
			added[p.harborProjectOf(resource)] = true
		}
	}

	moved := map[resourceKey]bool{}
	for key, resource := range p.cluster.objects {
		if key.kind == "Project" && !usedNamespaces[key.namespace] && added[p.harborProjectOf(resource)] {
			moved[key] = true
		}
	}

	return moved
}

// harborProject identifies a project by the normalized URL of its Harbor and its name there.
type harborProject struct {
	baseURL string
	name    string
}

// harborProjectOf returns the project that a Project resource manages.
// If its connection is unknown, the project is assumed to be in the Harbor that is being planned.
func (p *planner) harborProjectOf(project *unstructured.Unstructured) harborProject {
	baseURL, found := p.findBaseURL(project)
	if !found {
		baseURL = p.URL
	}

	return harborProject{
		baseURL: connection.Normal(baseURL),
		name:    cmp.Or(values.StringAt(project.Object, "spec", "name"), project.GetName()),
	}
}
