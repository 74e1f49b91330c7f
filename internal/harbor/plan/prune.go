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

// prune deletes the existing resources that the plan's own do not include. Other namespaces than
// theirs may belong to other repositories: there it deletes only the projects that move, and names
// the rest.
func (p *planner) prune(namespaces map[string]bool, usedConnections map[key]bool) error {
	moved := p.movedProjects(namespaces)
	left := map[string]bool{}
	for _, k := range slices.SortedFunc(maps.Keys(p.cluster.objects), key.compare) {
		// A connection that the resources use without defining it comes from elsewhere.
		if p.entries[k] != nil || usedConnections[k] || k.kind == "Secret" || k.namespace == "" {
			continue
		}

		u := p.cluster.objects[k]
		project := key{"Project", k.namespace, rules.ProjectOf(u.Object).Name}
		if !p.AllNamespaces && !namespaces[k.namespace] && !moved[k] && !moved[project] {
			if p.kinds[k.kind] != nil {
				left[k.namespace] = true
			}
			continue
		}

		p.entries[k] = &Entry{Kind: k.kind, Namespace: k.namespace, Name: k.name, deletionBlocked: isDeletionBlocked(u)}
		u.SetDeletionTimestamp(&metav1.Time{Time: p.Now()})
		if err := p.cluster.put(u); err != nil {
			return err
		}
	}

	for _, k := range slices.SortedFunc(maps.Keys(moved), key.compare) {
		p.notes = append(
			p.notes,
			fmt.Sprintf(
				"Project %s/%s is taken to move, since the resources name its project; it is pruned with what refers to it. "+
					"If it stays, the new Project reports OwnedByAnother.",
				k.namespace,
				k.name,
			),
		)
	}

	p.notPruned = slices.Sorted(maps.Keys(left))
	if len(left) > 0 {
		p.notes = append(p.notes, fmt.Sprintf("Namespaces that the resources do not use were not pruned: %s. "+
			"To plan their deletions, add --all-namespaces; if they belong to others, leave them out of --existing.", strings.Join(p.notPruned, ", ")))
	}

	return nil
}

// movedProjects returns the existing Projects of other namespaces whose project in Harbor is named by a new resource.
func (p *planner) movedProjects(namespaces map[string]bool) map[key]bool {
	added := map[[2]string]bool{}
	moved := map[key]bool{}
	for k := range p.entries {
		if u := p.cluster.objects[k]; k.kind == "Project" && u != nil && p.before[k] == nil {
			added[p.projectOf(u)] = true
		}
	}
	for k, u := range p.cluster.objects {
		if k.kind == "Project" && !p.AllNamespaces && !namespaces[k.namespace] && added[p.projectOf(u)] {
			moved[k] = true
		}
	}
	return moved
}

// projectOf returns the address of a Project's Harbor, and its name there.
func (p *planner) projectOf(u *unstructured.Unstructured) [2]string {
	address := p.URL
	if found := p.cluster.objects[connectionOf(u)]; found != nil {
		address = values.StringAt(found.Object, "spec", "baseURL")
	}
	return [2]string{connection.Normal(address), cmp.Or(values.StringAt(u.Object, "spec", "name"), u.GetName())}
}
