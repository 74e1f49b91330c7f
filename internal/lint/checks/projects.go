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

// appProjects maps the name of an Argo CD AppProject to its declarations.
// If a project is declared more than once, a permission in any declaration is enough.
type appProjects map[string][]argocd.Project

// checkAppProjects reports the sources, destinations and objects of an Application that its AppProject forbids.
// The findings are warnings, because global projects and project-scoped repositories and clusters can add
// permissions that only Argo CD knows.
func checkAppProjects(_ context.Context, cluster *lint.Cluster) error {
	projects := readAppProjects(cluster)
	if len(projects) == 0 {
		return nil
	}

	for _, entry := range cluster.Entries {
		for _, problem := range projects.applicationProblems(entry.Installer()) {
			// A generated Application is written in the template of its ApplicationSet.
			if entry.Application() != "" {
				problem.Path = slices.Concat(values.Path{"spec", "template"}, problem.Path)
			}
			entry.Add(problem.Fault(entry.Object))
		}
	}

	for _, server := range cluster.APIServers {
		projects.reportForbiddenObjects(cluster, server)
	}

	return nil
}

// readAppProjects returns the AppProjects of a cluster, except those with unresolved variables.
func readAppProjects(cluster *lint.Cluster) appProjects {
	projects := appProjects{}
	for _, server := range cluster.APIServers {
		for _, obj := range server.Objects {
			if deploy.KindOf(obj.Unstructured) != argocd.KindAppProject || values.Unknown(obj.Object["spec"]) {
				continue
			}

			// A manifest of the project "default" is merged into Argo CD's own version, unless it replaces that.
			readProject := argocd.ReadAppliedProject
			if tools.ForOwner(obj.Owner).Apply(obj.DeployObject(), nil).Replace {
				readProject = argocd.ReadProject
			}

			project, err := readProject(obj.Unstructured)
			if err != nil {
				continue // The schema check reports a malformed project.
			}
			projects[obj.GetName()] = append(projects[obj.GetName()], project)
		}
	}

	return projects
}

// applicationProblems checks the destination and the source repositories of an Application.
func (p appProjects) applicationProblems(application *unstructured.Unstructured) []objectcheck.Problem {
	var problems []objectcheck.Problem

	destination := argocd.DestinationOf(application)
	subject := fmt.Sprintf("namespace %q of %s", destination.Namespace, destination.Server+destination.Name)
	permitsDestination := func(project argocd.Project) bool { return project.PermitsDestination(destination) }
	if p.forbids(application, subject, permitsDestination) {
		problems = append(problems, projectViolation(application, values.Path{"spec", "destination"}, subject))
	}

	for _, path := range repoURLPaths(application) {
		url := values.StringAt(application.Object, path...)
		permitsSource := func(project argocd.Project) bool { return project.PermitsSource(url) }
		if url != "" && p.forbids(application, url, permitsSource) {
			problems = append(problems, projectViolation(application, path, url))
		}
	}

	return problems
}

// repoURLPaths returns the repoURL field of each source. As in Argo CD, spec.sources overrides spec.source.
func repoURLPaths(application *unstructured.Unstructured) []values.Path {
	sources := values.MapsAt(application.Object, "spec", "sources")
	if len(sources) == 0 {
		return []values.Path{{"spec", "source", "repoURL"}}
	}

	paths := make([]values.Path, len(sources))
	for i := range sources {
		paths[i] = values.Path{"spec", "sources", strconv.Itoa(i), "repoURL"}
	}
	return paths
}

// reportForbiddenObjects reports each forbidden kind or namespace once for each manifest or release.
func (p appProjects) reportForbiddenObjects(cluster *lint.Cluster, server *lint.APIServer) {
	reportedRules := map[*lint.Entry][]string{}
	for _, obj := range server.Objects {
		namespaced, scopeKnown := cluster.Namespaced(obj.Unstructured, server)
		problem, isForbidden := p.objectProblem(obj, namespaced, scopeKnown)
		if !isForbidden || slices.Contains(reportedRules[obj.Entry], problem.Rule) {
			continue
		}

		reportedRules[obj.Entry] = append(reportedRules[obj.Entry], problem.Rule)
		obj.Report(problem)
	}
}

// objectProblem checks the kind and the namespace of an object against the project of its Application.
func (p appProjects) objectProblem(obj lint.Object, namespaced, scopeKnown bool) (objectcheck.Problem, bool) {
	application := obj.Owner
	kind := obj.GroupVersionKind().GroupKind()

	permitsKind := func(project argocd.Project) bool {
		if project.PermitsObject(kind, obj.GetName(), namespaced) {
			return true
		}
		// A kind of unknown scope may be permitted as either namespaced or cluster-scoped.
		return !scopeKnown && project.PermitsObject(kind, obj.GetName(), !namespaced)
	}
	if p.forbids(application, kind.String(), permitsKind) {
		return projectViolation(application, values.Path{"kind"}, kind.String()), true
	}

	// The namespace of the destination was checked with the Application.
	destination := argocd.DestinationOf(application)
	namespace := obj.GetNamespace()
	isInOtherNamespace := namespaced && namespace != "" && namespace != destination.Namespace
	if !isInOtherNamespace || values.Unknown(destination.Server+destination.Name) {
		return objectcheck.Problem{}, false
	}

	destination.Namespace = namespace
	permitsNamespace := func(project argocd.Project) bool { return project.PermitsDestination(destination) }
	if p.forbids(application, namespace, permitsNamespace) {
		return projectViolation(application, values.Path{"metadata", "namespace"}, namespace), true
	}

	return objectcheck.Problem{}, false
}

// forbids reports whether the project of an Application is known, and none of its declarations permits a subject,
// such as a repository URL. It is false for other kinds of resources, and for a subject with unresolved variables.
func (p appProjects) forbids(
	resource *unstructured.Unstructured,
	subject string,
	permits func(argocd.Project) bool,
) bool {
	if deploy.KindOf(resource) != argocd.KindApplication || values.Unknown(subject) {
		return false
	}

	declarations := p[projectName(resource)]
	return len(declarations) > 0 && !slices.ContainsFunc(declarations, permits)
}

func projectViolation(application *unstructured.Unstructured, path values.Path, subject string) objectcheck.Problem {
	return objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.ProjectViolated,
		Path:     path,
		Rule:     fmt.Sprintf("%s is not permitted by AppProject %s", subject, projectName(application)),
		Remedy:   "change the Application",
		Fixes:    []finding.Fix{{Do: "permit it in the AppProject"}},
	}
}

func projectName(application *unstructured.Unstructured) string {
	return values.StringAt(application.Object, "spec", "project")
}
