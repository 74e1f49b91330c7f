package checks

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// projects are the declarations of each AppProject by name. What any of them permits is permitted.
type projects map[string][]argocd.Project

// projectLimits reports what the AppProject of an Application does not permit. These are warnings: global projects, and
// repositories and clusters scoped to a project, add permissions that only Argo CD knows.
func projectLimits(_ context.Context, c *lint.Cluster) error {
	known := projectsOf(c)
	if len(known) == 0 {
		return nil
	}

	for _, e := range c.Entries {
		for _, p := range known.ofApplication(e.Installer()) {
			if e.Application() != "" {
				p.Path = slices.Concat(values.Path{"spec", "template"}, p.Path)
			}
			e.Add(p.Fault(e.Object))
		}
	}

	for _, at := range c.APIServers {
		reported := map[*lint.Entry][]string{}
		for _, o := range at.Objects {
			namespaced, scoped := c.Namespaced(o.Unstructured, at)
			if p, found := known.ofObject(
				o.Owner,
				o.Unstructured,
				namespaced,
				scoped,
			); found &&
				!slices.Contains(reported[o.Entry], p.Rule) {
				reported[o.Entry] = append(reported[o.Entry], p.Rule)
				o.Report(p)
			}
		}
	}

	return nil
}

func projectsOf(c *lint.Cluster) projects {
	known := projects{}
	for _, at := range c.APIServers {
		for _, o := range at.Objects {
			if deploy.KindOf(o.Unstructured) != argocd.KindAppProject || values.Unknown(o.Object["spec"]) {
				continue
			}
			read := argocd.ReadAppliedProject
			if tools.ForOwner(o.Owner).Apply(o.DeployObject(), nil).Replace {
				read = argocd.ReadProject
			}
			if p, err := read(o.Unstructured); err == nil { // Its schema reports the others.
				known[o.GetName()] = append(known[o.GetName()], p)
			}
		}
	}

	return known
}

// denies returns the problem if the project of an Application is known and does not permit the subject.
func (known projects) denies(
	application *unstructured.Unstructured,
	at values.Path,
	subject string,
	permits func(argocd.Project) bool,
) (objectcheck.Problem, bool) {
	if deploy.KindOf(application) != argocd.KindApplication || values.Unknown(subject) {
		return objectcheck.Problem{}, false
	}
	name := values.StringAt(application.Object, "spec", "project")
	return objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.ProjectViolated,
		Path:     at,
		Rule:     fmt.Sprintf("%s is not permitted by AppProject %s", subject, name),
		Remedy:   "change the Application",
		Fixes:    []finding.Fix{{Do: "permit it in the AppProject"}},
	}, len(known[name]) > 0 && !slices.ContainsFunc(known[name], permits)
}

func (known projects) ofApplication(u *unstructured.Unstructured) []objectcheck.Problem {
	var out []objectcheck.Problem
	d := argocd.DestinationOf(u)
	if p, denied := known.denies(
		u,
		values.Path{"spec", "destination"},
		fmt.Sprintf("namespace %q of %s", d.Namespace, d.Server+d.Name),
		func(p argocd.Project) bool { return p.PermitsDestination(d) },
	); denied {
		out = append(out, p)
	}

	sources := make([]values.Path, len(values.MapsAt(u.Object, "spec", "sources")))
	for i := range sources {
		sources[i] = values.Path{"spec", "sources", strconv.Itoa(i), "repoURL"}
	}

	if len(sources) == 0 {
		sources = []values.Path{{"spec", "source", "repoURL"}}
	}

	for _, at := range sources {
		url := values.StringAt(u.Object, at...)
		if p, denied := known.denies(u, at, url, func(p argocd.Project) bool {
			return url == "" || p.PermitsSource(url)
		}); denied {
			out = append(out, p)
		}
	}

	return out
}

// ofObject gives an object of unknown scope the benefit of both.
func (known projects) ofObject(
	application, u *unstructured.Unstructured,
	namespaced, scoped bool,
) (objectcheck.Problem, bool) {
	kind := u.GroupVersionKind().GroupKind()
	d := argocd.DestinationOf(application)
	p, denied := known.denies(application, values.Path{"kind"}, kind.String(), func(p argocd.Project) bool {
		return p.PermitsObject(kind, u.GetName(), namespaced) ||
			(!scoped && p.PermitsObject(kind, u.GetName(), !namespaced))
	})
	if denied || !namespaced || u.GetNamespace() == "" || u.GetNamespace() == d.Namespace ||
		values.Unknown(d.Server+d.Name) {
		return p, denied
	}
	d.Namespace = u.GetNamespace()
	return known.denies(application, values.Path{"metadata", "namespace"}, d.Namespace, func(p argocd.Project) bool {
		return p.PermitsDestination(d)
	})
}
