// Package convention holds every guess that the checker makes from the name of a file or folder. A
// name counts only as a whole.
package convention

import (
	"bytes"
	"maps"
	"path"
	"slices"
	"strings"
)

// Meaning is what a name suggests.
type Meaning int

// The meanings. The table says why each is assumed.
const (
	Samples Meaning = iota
	Clusters
	Patches
	SharedValues
	SampleValues
	Helmfiles
	Downloads
	Bases
	Overlays
	Environments
	Layers
	Fixtures
	Copies
	Bootstraps
)

// Names returns the names that have the meaning.
func (m Meaning) Names() []string {
	return [...][]string{
		// Such folders hold fixtures, documentation and what is no longer deployed, which no cluster gets.
		Samples: {
			"tests", "testdata", "fixtures", "examples", "samples", "docs", "hack",
			"archive", "_archive", "archived", "deprecated", "disabled", "retired",
		},
		// Flux's guides, its Terraform provider and its operator point each cluster at a folder in one of these.
		Clusters: {"clusters", "envs", "environments"},
		// A Kustomize patch looks like a manifest, and is incomplete by itself.
		Patches: {"patch", "patches"},
		// values-common.yaml is passed before the file of each environment, in this order.
		SharedValues: {"global", "common", "shared"},
		// values-ci.yaml is for the tests or the readers of a chart, and is no environment.
		SampleValues: {"example", "sample", "schema", "ci", "lint"},
		// These are the defaults of helmfile.
		Helmfiles: {"helmfile", "helmfile.d"},
		// Helm and Kustomize download charts to these places, which Git is then told to ignore.
		Downloads: {"charts", "Chart.lock", ".tgz"},
		// Kustomize's and Flux's guides keep here what overlays complete.
		Bases: {"base", "bases", "_base"},
		// Kustomize's guides keep a folder for each environment in this one.
		Overlays: {"overlays"},
		// Folders that differ by such a word are for different clusters, although their Applications all say in-cluster.
		Environments: {"prod", "production", "prd", "preprod", "stage", "staging", "stg", "dev", "development", "test", "qa", "uat", "sandbox"},
		// Flux's guides split what one cluster gets into such folders.
		Layers: {"apps", "applications", "infra", "infrastructure", "platform", "core", "tenants"},
		// These Samples hold the inputs of tests. The others, such as docs and archive, may also be the name of an application.
		Fixtures: {"tests", "testdata", "fixtures"},
		// People keep an earlier state of a file under such a name.
		Copies: {"backup", "backups", "bak", "copy", "old", "orig"},
		// Argo CD's guides keep here what is applied by hand.
		Bootstraps: {"bootstrap"},
	}[m]
}

// Is reports whether one name, without a folder, has the meaning.
func (m Meaning) Is(name string) bool { return slices.Contains(m.Names(), name) }

// In reports whether a segment of a path has the meaning.
func (m Meaning) In(name string) bool { return slices.ContainsFunc(strings.Split(name, "/"), m.Is) }

// IsPatch reports whether a file is named like a patch, as are patches/web.yaml and web-patch.yaml.
func IsPatch(file string) bool { return Patches.In(path.Dir(file)) || Patches.isWordOf(file) }

// IsCopy reports whether a file is named like a copy that no cluster gets, as are backup/root.yaml,
// docs/root.yaml and root-old.yaml.
func IsCopy(file string) bool {
	return Samples.In(path.Dir(file)) || slices.ContainsFunc(strings.Split(file, "/"), Copies.isWordOf)
}

// IsHelmfile reports whether a file is named like one of helmfile.
func IsHelmfile(file string) bool {
	return Helmfiles.Is(path.Base(path.Dir(file))) || Helmfiles.isWordOf(file)
}

// IsDownloadedChart reports whether a file or folder that Git ignores is named like a chart that was downloaded.
func IsDownloadedChart(name string) bool { return Downloads.In(name) || Downloads.Is(path.Ext(name)) }

// IsEnvironment reports whether a folder is named like an environment, as are prod and eu-staging.
func IsEnvironment(folder string) bool { return Environments.isWordOf(folder) }

// IsCluster reports whether a folder stands for a cluster by its name or its place.
func IsCluster(folder string) bool {
	return IsEnvironment(folder) || Clusters.Is(path.Base(path.Dir(folder)))
}

// EnvironmentsOf returns, for some folders, the innermost part of each path that stands for a
// cluster or is an overlay. A word that does not end its name, as in dev-portal, counts only beside
// another environment.
func EnvironmentsOf(folders []string) map[string]string {
	found := map[string]string{}
	several := map[string]bool{}
	for _, folder := range folders {
		for at := folder; at != "." && at != "/" && found[folder] == ""; at = path.Dir(at) {
			if IsCluster(at) || Overlays.Is(path.Base(path.Dir(at))) {
				found[folder], several[at] = at, true
			}
		}
	}

	if len(several) == 1 {
		maps.DeleteFunc(found, func(_, at string) bool {
			endsName := func(word string) bool { return strings.HasSuffix(at, word) }
			return IsEnvironment(at) && !slices.ContainsFunc(Environments.Names(), endsName)
		})
	}

	return found
}

// IsBuildOutput reports whether a file has the name NAMESPACE_KIND_NAME and the first comment that
// the command build gives it.
func IsBuildOutput(file string, text []byte) bool {
	hasComment := bytes.HasPrefix(text, []byte("# Cluster: ")) || bytes.HasPrefix(text, []byte("# Applied by: "))
	_, rest, _ := strings.Cut(path.Base(file), "_")
	kind, _, named := strings.Cut(rest, "_")
	return hasComment && named && bytes.Contains(bytes.ToLower(text), []byte("\nkind: "+kind+"\n"))
}

func (m Meaning) isWordOf(file string) bool {
	return slices.ContainsFunc(strings.FieldsFunc(path.Base(file), func(c rune) bool {
		return c < 'a' || c > 'z'
	}), m.Is)
}
