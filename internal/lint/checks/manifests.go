package checks

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// manifests checks the documents themselves: plain manifests, and the resources that install charts.
func manifests(ctx context.Context, c *lint.Cluster) error {
	entries := slices.DeleteFunc(slices.Clone(c.Entries), func(e *lint.Entry) bool {
		return !c.Layout.Applies(e) || repo.IsOperatorResource(&e.Document.Unstructured)
	})
	check := &objectCheck{cache: c.Cache}
	var checked memo.Map[*repo.Document, []objectcheck.Problem] // A document has an entry for each of its releases.
	err := lint.ForEachEntry(ctx, entries, func(e *lint.Entry) {
		for _, p := range checked.Get(e.Document, func() []objectcheck.Problem { return check.manifest(ctx, c, e) }) {
			f := p.Fault(&e.Document.Unstructured)
			at := e.Locate(f)
			refused := slices.ContainsFunc(e.Findings, func(old lint.Finding) bool {
				return old.Severity == finding.Error && old.Position == at
			})
			if !refused || len(p.Path) == 0 || p.Missing {
				e.Add(f)
			}
		}
	})
	return errors.Join(err, check.failure())
}

func (o *objectCheck) manifest(ctx context.Context, c *lint.Cluster, e *lint.Entry) []objectcheck.Problem {
	d := e.Document
	at := c.APIServerOfDocument(e)
	by := e.Applier()
	u := &d.Unstructured
	t := gitops.TargetOf(by)
	described := at.KnowsKind(u)
	t.KubeVersion, t.VersionAssumed, t.Literal = c.Capabilities.KubeVersion, c.KubeVersionAssumed, e.SkipsSubstitution()
	t.BundleIsCurrent = c.Flux.Before(flux.NewestMinor+1) && flux.IsGroup(u.GroupVersionKind().Group)
	if by == nil && (tools.IsGitOpsResource(u) || !described) {
		t.Fragment = true
	}

	check := func() []objectcheck.Problem {
		return o.once(ctx, at, u, argocd.DestinationOf(by).Namespace, t, "manifest", func() []objectcheck.Problem {
			return slices.Concat(objectcheck.CheckAPIServed(u, t), objectcheck.Check(ctx, u, t), objectcheck.CheckKubeletRules(u, t))
		})
	}
	found := withMisplacedValues(c, d, check(), func() []objectcheck.Problem {
		t.BundleIsCurrent = true
		if t.Method == deploy.MethodUndetermined { // Refused or dropped, the chart does not get the value.
			t.Method = deploy.MethodServerSide
		}
		return check()
	})
	if by == nil && d.Built == nil && !described { // Backstage and other tools use the same form with more metadata.
		found = slices.DeleteFunc(found, func(p objectcheck.Problem) bool { return p.Code == finding.FieldUnknown })
	}
	if described || len(found) > 0 {
		e.State = lint.Checked
	}

	return withoutGuesses(c.Layout, d, found)
}

// withoutGuesses turns errors into warnings where nothing is known to apply a document as it is.
func withoutGuesses(layout lint.Layout, d *repo.Document, problems []objectcheck.Problem) []objectcheck.Problem {
	if d.AppliedBy() != nil {
		return problems
	}
	if i := slices.IndexFunc(problems, func(p objectcheck.Problem) bool {
		return p.Missing
	}); i >= 0 { // It may be a patch.
		first := problems[i]
		problems = append(slices.DeleteFunc(problems, func(p objectcheck.Problem) bool {
			return p.Missing || (!p.Local && p.Code == finding.FieldInvalid)
		}), first)
	}

	for i, p := range problems {
		value, _ := values.Nearest(d.Object, p.Path)
		text, _ := value.(string)
		placeholder := strings.ContainsAny(text, "${<") ||
			(strings.Contains(text, "_") && text == strings.ToUpper(text))
		if placeholder || p.Missing || (layout.Managed && !tools.IsGitOpsResource(&d.Unstructured)) || layout.IsOutsideReleaseFolders(d) {
			problems[i] = p.Warn("this matters if the file is applied unchanged")
		}
	}

	return problems
}
