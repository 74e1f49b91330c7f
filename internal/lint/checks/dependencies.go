package checks

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// dependencies reports dependsOn entries and health checks that can never become ready.
func dependencies(_ context.Context, c *lint.Cluster) error {
	cycles := cyclesOf(milestones(c.Owners), lint.Milestone.Prerequisites)
	for _, o := range c.Owners.All {
		if o.Object.Entry == nil {
			continue
		}

		for i, d := range o.DependsOn {
			var p objectcheck.Problem
			switch start, needed := (lint.Milestone{Owner: o}), (lint.Milestone{Owner: d.Owner, Ready: true}); {
			case d.Owner == nil:
				p = missingDependency(c, o, d)
			case d.Ready && cycles.joins(start, needed):
				p = cycle(slices.Insert(needed.PathTo(start), 0, start))
			}
			if p.Code != "" {
				p.Path = values.Path{"spec", "dependsOn", strconv.Itoa(i)}
				o.Object.Report(p)
			}
		}

		reportHealthCycle(o, cycles)
	}

	return nil
}

func milestones(g *lint.Owners) []lint.Milestone {
	out := make([]lint.Milestone, 0, 2*len(g.All))
	for _, o := range g.All {
		out = append(out, lint.Milestone{Owner: o}, lint.Milestone{Owner: o, Ready: true})
	}
	return out
}

// reportHealthCycle reports a cycle of health checks alone. One with a dependsOn entry stands at that entry.
func reportHealthCycle(o *lint.Owner, cycles cycles[lint.Milestone]) {
	ready := lint.Milestone{Owner: o, Ready: true}
	for _, other := range o.Awaits {
		awaited := lint.Milestone{Owner: other, Ready: true}
		if o.Spec("wait") == true || !cycles.joins(ready, awaited) {
			continue
		}
		if way := awaited.PathTo(ready); !slices.ContainsFunc(way, func(m lint.Milestone) bool { return !m.Ready }) {
			p := cycle(slices.Insert(way, 0, ready))
			p.Path = values.Path{"spec", "healthChecks"}
			o.Object.Report(p)
			return
		}
	}
}

// cycle describes a way that ends where it starts. The notes explain the links that no dependsOn entry shows.
func cycle(way []lint.Milestone) objectcheck.Problem {
	names := append(make([]string, 0, len(way)), way[0].Owner.Key())
	notes := []string{}
	p := objectcheck.Problem{Code: finding.DependencyCycle, Remedy: "remove one of these dependencies"}
	for i, to := range way[1:] {
		from := way[i]
		switch {
		case from.Ready && !to.Ready:
			continue
		case from.Ready && from.Owner.Spec("wait") == true:
			notes = append(notes, fmt.Sprintf("%s has wait: true and applies %s", from.Owner, to.Owner))
		case from.Ready:
			notes = append(notes, fmt.Sprintf("%s has a health check of %s", from.Owner, to.Owner))
		case !to.Ready:
			// An owner that exists already does not wait for its parent.
			notes = append(
				notes,
				fmt.Sprintf("on a new cluster, %s exists only after %s has applied it", from.Owner, to.Owner),
			)
			p = p.Warn(notes[len(notes)-1])
		}

		names = append(names, to.Owner.Key())
	}

	p.Rule, p.Note = "forms a cycle that never becomes ready: "+strings.Join(names, " -> "), strings.Join(notes, "; ")
	return p
}

// missingDependency reports a missing name only if the cluster or the whole repository is known, or
// where a namesake shows what was meant.
func missingDependency(c *lint.Cluster, o *lint.Owner, d lint.Dependency) objectcheck.Problem {
	if d.Kind != o.Kind || o.Kind == flux.KindResourceSet || d.Name == "" || values.Unknown(d.Namespace+"/"+d.Name) {
		return objectcheck.Problem{}
	}

	id := object.ID{GroupKind: d.Kind.GroupKind(), Namespace: d.Namespace, Name: d.Name}
	index := c.ProviderIndex(c.APIServerOf(o.Object))
	meant, found := index.FindClosestMatch(id, func(m references.Match) bool {
		other := c.Owners.Find(o, deploy.Kind(m.GroupKind.String()), m.Namespace, m.Name)
		return references.IsExactMatch(m) && other != nil && other != o
	})
	applier := o.Object.Entry.Applier()
	// A script that applies a root, in place of a bootstrap, may apply what the root waits for from any folder.
	appliesItself := applier != nil && object.RefOf(applier) == object.RefOf(o.Object.Unstructured)
	isScriptedRoot := appliesItself && applier.GetName() != remote.Bootstrap
	hasKnownCluster := applier != nil && !isScriptedRoot
	known := hasKnownCluster || c.IsDependencyUndefined(o, d)
	if shown := known || meant.Evidence == references.OtherNamespace; !shown || index.GapMayProvide(id, meant.Evidence) {
		return objectcheck.Problem{}
	}

	p := objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.DependencyMissing,
		Rule:     fmt.Sprintf("waits for %s, which this cluster does not define", id),
		Remedy:   "correct the entry in dependsOn",
		Fixes:    []finding.Fix{{When: "if another repository defines it", Do: "ignore this finding"}},
	}
	if meant.Evidence == references.OtherKind {
		p.Note = fmt.Sprintf("a %s cannot depend on %s", id.Kind, meant.ID)
	} else if found {
		p.Note = meant.Hint()
	}

	return p
}
