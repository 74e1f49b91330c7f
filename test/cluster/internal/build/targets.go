// Package build downloads, installs or builds the programs of a cluster. Effect: it runs "go build" or a conda installer
// and writes the cache folder. The one idea: a program appears in the cache under its name only when it is whole
// (it is renamed into place), so "the file exists" means "the file is usable".
package build

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/test/cluster/internal/folders"
	"github.com/portcullis-operator/portcullis/test/cluster/internal/pins"
)

// Target is a program to build.
type Target struct {
	Name    string // of the file in the cache
	Version string
	Module  string // folder to run "go build" in
	Package string
	Flags   string // for the linker
	// Published is where the same program can be downloaded, with its checksum at the same address and .sha256; empty for nowhere.
	Published string
	// Kubernetes marks the programs that the official downloads and conda-forge have.
	Kubernetes bool
}

// Assets are the programs that controller-runtime's envtest looks for.
func Assets(src folders.Sources, v pins.Versions) []Target {
	etcd := Target{Name: "etcd", Version: v.Etcd, Module: src.ControlPlane, Package: "go.etcd.io/etcd/server/v3", Flags: kubernetesFlags(v)}
	return append([]Target{etcd}, kubernetes(src, v, "kube-apiserver", "kubectl")...)
}

// All are the programs of a whole cluster, Assets first.
func All(src folders.Sources, v pins.Versions) []Target {
	return append(append(Assets(src, v), kubernetes(src, v, "kube-controller-manager", "kube-scheduler")...),
		Target{Name: "kwok", Version: v.Kwok, Module: src.Kwok, Package: "sigs.k8s.io/kwok/cmd/kwok", Flags: "-s -w"})
}

func kubernetes(src folders.Sources, v pins.Versions, programs ...string) []Target {
	var out []Target
	for _, name := range programs {
		out = append(out, Target{
			Name: name, Version: v.Kubernetes, Module: src.ControlPlane, Package: "k8s.io/kubernetes/cmd/" + name, Flags: kubernetesFlags(v),
			Published: published(v.Kubernetes, name), Kubernetes: true,
		})
	}
	return out
}

// kubernetesFlags stamps the version into a Kubernetes program. Without the stamp the API server
// reports no version, and every chart that asks for a minimum version refuses to render. A program
// without these variables, such as etcd, is linked as ever.
func kubernetesFlags(v pins.Versions) string {
	const version = " -X k8s.io/component-base/version."
	major, minor := v.MajorMinor()
	return "-s -w" + version + "gitVersion=" + v.Kubernetes + version + "gitMajor=" + major + version + "gitMinor=" + minor
}

// together groups the targets that one go command can build: it compiles what they share once, and
// links one while it compiles for the others.
func together(targets []Target) [][]Target {
	var groups [][]Target
	for _, t := range targets {
		at := slices.IndexFunc(groups, func(g []Target) bool { return g[0].Module == t.Module && g[0].Flags == t.Flags })
		if at < 0 {
			groups = append(groups, []Target{t})
		} else {
			groups[at] = append(groups[at], t)
		}
	}
	return groups
}

// arguments are those of the go command for targets that are built together. Each flag that a
// GOFLAGS variable of the user could spoil is set here. -trimpath is left to it: with the flags of the
// operator's own build, what both are made of is compiled once.
func arguments(group []Target, folder string) []string {
	args := []string{"build", "-mod=readonly", "-race=false", "-buildvcs=false", "-ldflags", group[0].Flags, "-o", folder + "/"}
	for _, t := range group {
		args = append(args, t.Package)
	}
	return args
}

// output is what the go command calls the program: the last part of its package, without a version.
func (t Target) output() string {
	name := path.Base(t.Package)
	if name == "." {
		return filepath.Base(t.Module)
	}
	if len(name) > 1 && name[0] == 'v' && strings.Trim(name[1:], "0123456789") == "" {
		name = path.Base(path.Dir(t.Package))
	}
	return name
}
