// Package convention holds every guess that the checker makes from the name of a file or folder, such as that no
// cluster gets the manifests in examples/. Only whole names and words match, so dispatch.yaml is not a patch.
package convention

import (
	"bytes"
	"maps"
	"path"
	"slices"
	"strings"
)

// Meaning is a purpose that the name of a file or folder suggests.
type Meaning int

const (
	// Samples are folders of fixtures, documentation and retired manifests, which no cluster gets.
	Samples Meaning = iota
	// Clusters are folders with a subfolder per cluster, as Flux's guides, Terraform provider and operator use them.
	Clusters
	// Patches are Kustomize patches, which look like manifests but are incomplete by themselves.
	Patches
	// SharedValues are files such as values-common.yaml. They are passed to Helm before the file of an
	// environment, in the order of Names.
	SharedValues
	// SampleValues are files such as values-ci.yaml. They serve the tests or readers of a chart, not an environment.
	SampleValues
	// Helmfiles are the file and the folder that helmfile reads by default.
	Helmfiles
	// Downloads are the paths that Helm and Kustomize write when they download charts. Git usually ignores them.
	Downloads
	// Bases are the folders in which the guides of Kustomize and Flux keep manifests that overlays complete.
	Bases
	// Overlays are folders with a subfolder per environment, as in Kustomize's guides.
	Overlays
	// Environments are words such as prod and staging. Folders that differ by such a word are for different
	// clusters, even if all of their Applications have the destination in-cluster.
	Environments
	// Layers are the folders into which Flux's guides split the manifests of a single cluster.
	Layers
	// Fixtures are the Samples that hold test inputs. Other Samples, such as docs, may also name an application.
	Fixtures
	// Copies are words that mark an earlier state of a file, as in root-old.yaml.
	Copies
	// Bootstraps are the folders in which Argo CD's guides keep manifests that are applied by hand.
	Bootstraps
)

// Names returns the names that suggest the meaning.
func (m Meaning) Names() []string {
	namesByMeaning := [...][]string{
		Samples: {
			"tests", "testdata", "fixtures", "examples", "samples", "docs", "hack",
			"archive", "_archive", "archived", "deprecated", "disabled", "retired",
		},
		Clusters:     {"clusters", "envs", "environments"},
		Patches:      {"patch", "patches"},
		SharedValues: {"global", "common", "shared"},
		SampleValues: {"example", "sample", "schema", "ci", "lint"},
		Helmfiles:    {"helmfile", "helmfile.d"},
		Downloads:    {"charts", "Chart.lock", ".tgz"},
		Bases:        {"base", "bases", "_base"},
		Overlays:     {"overlays"},
		Environments: {
			"prod", "production", "prd", "preprod", "stage", "staging", "stg",
			"dev", "development", "test", "qa", "uat", "sandbox",
		},
		Layers:     {"apps", "applications", "infra", "infrastructure", "platform", "core", "tenants"},
		Fixtures:   {"tests", "testdata", "fixtures"},
		Copies:     {"backup", "backups", "bak", "copy", "old", "orig"},
		Bootstraps: {"bootstrap"},
	}

	return namesByMeaning[m]
}

// Is reports whether a single name, without a folder, has the meaning.
func (m Meaning) Is(name string) bool {
	return slices.Contains(m.Names(), name)
}

// In reports whether any segment of a path has the meaning. For example, Samples.In("a/examples/b") is true.
func (m Meaning) In(name string) bool {
	return slices.ContainsFunc(strings.Split(name, "/"), m.Is)
}

// IsPatch reports whether a file is named like a patch, such as patches/web.yaml or web-patch.yaml.
func IsPatch(file string) bool {
	return Patches.In(path.Dir(file)) || Patches.matchesWord(file)
}

// IsCopy reports whether a file is named like a copy that no cluster gets, such as backup/root.yaml,
// docs/root.yaml or root-old.yaml.
func IsCopy(file string) bool {
	return Samples.In(path.Dir(file)) || slices.ContainsFunc(strings.Split(file, "/"), Copies.matchesWord)
}

// IsHelmfile reports whether a file is named like a helmfile, such as helmfile.yaml or helmfile.d/web.yaml.
func IsHelmfile(file string) bool {
	return Helmfiles.matchesParent(file) || Helmfiles.matchesWord(file)
}

// IsDownloadedChart reports whether a path that Git ignores is named like a downloaded chart, such as web/charts.
func IsDownloadedChart(name string) bool {
	return Downloads.In(name) || Downloads.Is(path.Ext(name))
}

// IsEnvironment reports whether a folder is named like an environment, such as prod or eu-staging.
func IsEnvironment(folder string) bool {
	return Environments.matchesWord(folder)
}

// IsCluster reports whether a folder is named like the folder of one cluster, such as apps/prod or clusters/berlin.
func IsCluster(folder string) bool {
	return IsEnvironment(folder) || Clusters.matchesParent(folder)
}

// EnvironmentsOf maps each folder to the nearest cluster or overlay folder that contains it, such as
// apps/prod/web to apps/prod. Folders outside any environment are left out.
func EnvironmentsOf(folders []string) map[string]string {
	byFolder := map[string]string{}
	distinct := map[string]bool{}
	for _, folder := range folders {
		if environment := nearestEnvironment(folder); environment != "" {
			byFolder[folder] = environment
			distinct[environment] = true
		}
	}

	// A name such as dev-portal may be an application. It only counts if there is a second environment.
	if len(distinct) == 1 {
		maps.DeleteFunc(byFolder, func(_, environment string) bool {
			return IsEnvironment(environment) && !hasEnvironmentSuffix(environment)
		})
	}

	return byFolder
}

// IsBuildOutput reports whether "portcullis build" wrote a file. That command names its files
// NAMESPACE_KIND_NAME and starts each with a comment.
func IsBuildOutput(file string, text []byte) bool {
	hasComment := bytes.HasPrefix(text, []byte("# Cluster: ")) || bytes.HasPrefix(text, []byte("# Applied by: "))
	if !hasComment {
		return false
	}

	_, kindAndName, _ := strings.Cut(path.Base(file), "_")
	kind, _, hasName := strings.Cut(kindAndName, "_")

	return hasName && bytes.Contains(bytes.ToLower(text), []byte("\nkind: "+kind+"\n"))
}

// nearestEnvironment returns the innermost cluster or overlay folder at or above folder, or "" if there is none.
func nearestEnvironment(folder string) string {
	for dir := folder; dir != "." && dir != "/"; dir = path.Dir(dir) {
		if IsCluster(dir) || Overlays.matchesParent(dir) {
			return dir
		}
	}

	return ""
}

func hasEnvironmentSuffix(folder string) bool {
	return slices.ContainsFunc(Environments.Names(), func(word string) bool {
		return strings.HasSuffix(folder, word)
	})
}

// matchesParent reports whether the folder that directly contains a path has the meaning.
func (m Meaning) matchesParent(name string) bool {
	return m.Is(path.Base(path.Dir(name)))
}

// matchesWord reports whether a word in the last segment of a path has the meaning. Words are runs of lower-case
// letters, so patch2.yaml has the words "patch" and "yaml".
func (m Meaning) matchesWord(name string) bool {
	isSeparator := func(c rune) bool { return c < 'a' || c > 'z' }
	words := strings.FieldsFunc(path.Base(name), isSeparator)

	return slices.ContainsFunc(words, m.Is)
}
