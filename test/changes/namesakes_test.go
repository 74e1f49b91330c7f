package changes_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

const ignoreUncomparedRoot = `version: 1
ignores: [{code: NotCompared, resource: "Chart root", reason: reviewed}]
`

// applicationFor returns an Application that prunes, and deploys a folder to a cluster.
func applicationFor(cluster, name, folder string) string {
	application := Application{Name: name, Path: folder, Metadata: ResourcesFinalizer, Spec: AutomatedPrune}

	return strings.Replace(application.YAML(), "in-cluster", cluster, 1)
}

func repositoryWithWikiChart() Files {
	return wikiChart().With(Files{".git/config": undeclaredRootChart()[".git/config"]})
}

// chartWith returns a chart that renders the manifests. The function revision is Added, Removed, or nil for both.
func chartWith(revision func(string) string, folder string, manifests ...string) Files {
	files := Files{
		folder + "/Chart.yaml":         "{apiVersion: v2, name: apps, version: 1.0.0}",
		folder + "/templates/all.yaml": strings.Join(manifests, ""),
	}
	if revision != nil {
		for name, text := range files {
			files[name] = revision(text)
		}
	}

	return files
}

func TestAnApplicationIsCheckedBelowItsNamesakes(t *testing.T) {
	localWiki := applicationFor("in-cluster", "wiki", "charts/wiki")
	remoteWiki := applicationFor("eu-prod", "wiki", "charts/wiki")
	remoteDocs := strings.Replace(remoteWiki, "namespace: web", "namespace: docs", 1)
	hub := undeclaredRootChart().With(wikiChart()).With(Files{
		ownApplicationKey:            ownApplication(""),
		"root/templates/wiki.yaml":   localWiki,
		"root/templates/region.yaml": applicationFor("eu", "region", "charts/region"),
	})
	settings := ConfigMap{Name: "settings"}.YAML()

	RunCases(t, []Case{
		{
			Name:         "finds the loss of a namesake that deploys to a third cluster",
			Files:        hub.With(chartWith(nil, "charts/region", settings, Removed(remoteWiki))),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "finds the loss of a namesake that deploys to another namespace of the same cluster",
			Files: hub.
				With(Files{"root/templates/wiki.yaml": remoteDocs}).
				With(chartWith(nil, "charts/region", settings, Removed(remoteWiki))),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "finds the loss of the third namesake",
			Files: hub.
				With(chartWith(nil, "charts/region", localWiki, applicationFor("edge", "edge", "charts/edge"))).
				With(chartWith(nil, "charts/edge", settings, Removed(localWiki))),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}

// Followed in every order, these clusters would be nested too deeply.
func TestAnApplicationSetThatInstallsItselfEverywhereIsChecked(t *testing.T) {
	const cluster = `'{{ "{{cluster}}" }}'`
	spec := strings.Replace(Application{Path: "root", Spec: AutomatedPrune}.SpecYAML(), "in-cluster", cluster, 1)
	set := Object{
		APIVersion: "argoproj.io/v1alpha1",
		Kind:       "ApplicationSet",
		Name:       "spokes",
		Namespace:  "argocd",
		Body: fmt.Sprintf(
			"spec: {generators: [{list: {elements: [%s]}}], template: {metadata: {name: %s}, spec: %s}}",
			"{cluster: a}, {cluster: b}, {cluster: c}, {cluster: d}, {cluster: e}, {cluster: f}",
			cluster,
			spec,
		),
	}
	settings := ConfigMap{Name: "settings", Data: "color: " + Changed("red", "blue")}

	Case{
		Files: undeclaredRootChart().With(Files{
			ownApplicationKey:              ownApplication(""),
			"root/templates/spokes.yaml":   set.YAML(),
			"root/templates/settings.yaml": settings.YAML(),
		}),
		WantNoMatch: "too deeply",
	}.Check(t)
}

// The root chart of each cluster calls its own Application "root", so that name does not show where a chart moves.
func TestAnUnclearMoveOfRootChartsIsNotCompared(t *testing.T) {
	wiki := applicationFor("in-cluster", "wiki", "charts/wiki")
	root := func(revision func(string) string, folder string, manifests ...string) Files {
		return chartWith(revision, folder, append(manifests, applicationFor("in-cluster", "root", folder))...)
	}
	repository := repositoryWithWikiChart()
	moved := repository.With(root(Removed, "root", wiki)).With(root(Added, "clusters/prod", wiki))
	notCompared := []string{"warning NotCompared"}

	RunCases(t, []Case{
		{
			Name: "stops if another new folder has the Application that the moved chart drops",
			Files: repository.
				With(root(Removed, "root", wiki)).
				With(root(Added, "clusters/prod")).
				With(root(Added, "clusters/dev", wiki)),
			WantExitCode: 2,
			WantFindings: notCompared,
			WantOutput:   `{code: NotCompared, resource: "Chart root"`,
		},
		{
			Name:         "claims no loss if the new folder lacks an Application",
			Files:        moved.With(root(Added, "clusters/dev")),
			WantExitCode: 2,
			WantFindings: notCompared,
		},
		{
			Name: "passes with the advised ignore",
			Files: moved.
				With(root(Added, "clusters/dev")).
				With(Files{".portcullis.yaml": Added(ignoreUncomparedRoot)}),
			WantOutput: "1 ignored",
		},
		{
			Name:  "passes the move alone, as advised",
			Files: moved,
		},
		{
			Name: "passes the other root in a later change, as advised",
			Files: repository.
				With(root(nil, "clusters/prod", wiki)).
				With(root(Added, "clusters/dev")),
		},
		{
			Name: "stops if the folders only share a name that all of them have",
			Files: repository.
				With(root(Removed, "apps", wiki)).
				With(root(Added, "clusters/prod/apps")).
				With(root(Added, "clusters/dev/apps", wiki)),
			WantExitCode: 2,
			WantFindings: notCompared,
		},
		{
			Name: "passes folders that keep their names in another order",
			Files: repository.
				With(root(Removed, "clusters/prod/apps", wiki)).
				With(root(Removed, "clusters/dev/apps")).
				With(root(Added, "eu/prod/apps", wiki)).
				With(root(Added, "us/dev/apps")),
		},
		{
			Name: "passes folders that only the ends of their paths tell apart",
			Files: repository.
				With(root(Removed, "clusters/eu/prod", wiki)).
				With(root(Removed, "clusters/eu/dev")).
				With(root(Removed, "clusters/us/prod")).
				With(root(Added, "envs/eu/prod", wiki)).
				With(root(Added, "envs/eu/dev")).
				With(root(Added, "envs/us/prod")),
		},
		{
			Name: "passes a moved root that gains an Application of another one",
			Files: repository.
				With(root(Removed, "clusters/prod", wiki)).
				With(root(Removed, "clusters/dev")).
				With(root(Added, "envs/prod", wiki)).
				With(root(Added, "envs/dev", wiki)),
		},
		{
			Name: "finds the loss in a folder that keeps its name",
			Files: repository.
				With(root(Removed, "clusters/prod", wiki)).
				With(root(Removed, "clusters/dev", wiki)).
				With(root(Added, "envs/prod")).
				With(root(Added, "envs/dev", wiki)),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "error: Chart clusters/prod",
		},
	})
}

func TestARootChartWithGuessedValuesIsFollowedToItsNewFolder(t *testing.T) {
	wiki := applicationFor("in-cluster", "wiki", "charts/wiki")
	repository := repositoryWithWikiChart()
	conditional := func(folder string) string {
		return "{{ if not .Values.unmanaged }}\n" + applicationFor("in-cluster", "root", folder) + "{{ end }}"
	}
	blog := applicationFor("edge", "blog", "charts/wiki")

	RunCases(t, []Case{
		{
			Name: "passes a chart that installs itself under a condition",
			Files: repository.
				With(chartWith(Removed, "root", wiki, conditional("root"))).
				With(chartWith(Added, "boot", wiki, conditional("boot"))),
		},
		{
			Name:  "passes a chart that does not install itself",
			Files: repository.With(chartWith(Removed, "root", wiki)).With(chartWith(Added, "boot", wiki)),
		},
		{
			Name: "finds the loss of an Application that the move drops",
			Files: repository.
				With(chartWith(Removed, "root", wiki, blog)).
				With(chartWith(Added, "boot", blog)),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}

// The old folder stays until Argo CD has read from it that its Application has another path.
func TestASwitchOfTheRootChartIsComparedOnlyForAnExactCopy(t *testing.T) {
	wiki := applicationFor("in-cluster", "wiki", "charts/wiki")
	switched := applicationFor("in-cluster", "root", "boot")
	repository := repositoryWithWikiChart()
	repointed := applicationFor("in-cluster", "root", Changed("root", "boot"))
	switching := repository.With(chartWith(nil, "root", wiki, repointed))
	oldBootstrapFile := Files{"bootstrap/root.yaml": applicationFor("in-cluster", "root", "root")}

	RunCases(t, []Case{
		{
			Name:         "stops at a copy that lacks an Application",
			Files:        switching.With(chartWith(Added, "boot", switched)),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared"},
			WantOutput:   `{code: NotCompared, resource: "Chart root"`,
		},
		{
			Name: "passes with the advised ignore",
			Files: switching.
				With(chartWith(Added, "boot", switched)).
				With(Files{".portcullis.yaml": Added(ignoreUncomparedRoot)}),
			WantOutput: "1 ignored",
		},
		{
			Name:  "passes an exact copy, as advised",
			Files: switching.With(chartWith(Added, "boot", wiki, switched)),
		},
		{
			Name: "passes a move that the bootstrap file follows",
			Files: repository.
				With(chartWith(nil, Changed("root", "boot"), wiki, repointed)).
				With(Files{"bootstrap/root.yaml": repointed}),
		},
		{
			Name:  "passes an exact copy beside a bootstrap file that stays",
			Files: switching.With(oldBootstrapFile).With(chartWith(Added, "boot", wiki, switched)),
		},
		{
			Name:         "stops at another copy beside a bootstrap file that stays",
			Files:        switching.With(oldBootstrapFile).With(chartWith(Added, "boot", switched)),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared"},
		},
		{
			Name: "passes the deletion of the old folder",
			Files: repository.
				With(chartWith(Removed, "root", wiki, switched)).
				With(chartWith(nil, "boot", wiki, switched)),
		},
		{
			Name: "finds a loss in the change that deletes the old folder, as advised",
			Files: repository.
				With(chartWith(Removed, "root", wiki, switched)).
				With(chartWith(nil, "boot", Removed(wiki), switched)),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}
