package helm

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// KindRelease is the kind of the resource that stands for a "helm upgrade" command. No file or
// cluster has such a resource.
const KindRelease deploy.Kind = "Release.helm.sh"

// Flags are the flags of "helm upgrade" that decide how the objects are applied.
type Flags struct {
	NoHooks, Wait, WaitForJobs, SkipCRDs, ForceReplace bool
	// ServerSide is true, false or auto.
	ServerSide string
}

// Resource returns the resource of KindRelease for a release. Its fields have the names that a
// HelmRelease has for the same flags.
func (f Flags) Resource(namespace, name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "helm.sh/v2",
		"kind":       KindRelease.Name(),
		"metadata": map[string]any{
			"namespace":   namespace,
			"name":        name,
			"annotations": map[string]any{"config.kubernetes.io/local-config": "true"},
		},
		"spec": map[string]any{
			"install": map[string]any{"skipCRDs": f.SkipCRDs},
			"upgrade": map[string]any{
				"disableHooks":       f.NoHooks,
				"disableWait":        !f.Wait,
				"disableWaitForJobs": !f.WaitForJobs,
				"force":              f.ForceReplace,
				"serverSideApply":    f.ServerSide,
			},
		},
	}}
}

// Command is the deploy.Tool of a resource of KindRelease.
type Command struct {
	Release
	// Replaces says that each object is sent with a PUT.
	Replaces bool
	// AlwaysServerSide and NeverServerSide are both false if Helm upgrades the release the way it was installed.
	AlwaysServerSide, NeverServerSide bool
}

// CommandOf reads a resource that Flags.Resource has made.
func CommandOf(resource *unstructured.Unstructured) Command {
	upgrade, _ := values.At(resource.Object, "spec", "upgrade").(map[string]any)
	return Command{
		Release: Release{
			NoHooks:       upgrade["disableHooks"] == true,
			NoWait:        upgrade["disableWait"] == true,
			NoWaitForJobs: upgrade["disableWaitForJobs"] == true,
		},
		Replaces:         upgrade["force"] == true,
		AlwaysServerSide: upgrade["serverSideApply"] == "true",
		NeverServerSide:  upgrade["serverSideApply"] == "false" || upgrade["force"] == true,
	}
}

// Apply adds the flags to the rules of a Release.
func (c Command) Apply(o deploy.Object, live *unstructured.Unstructured) deploy.Apply {
	apply := c.Release.Apply(o, live)
	apply.ServerSide = !c.NeverServerSide
	apply.Replace = c.Replaces
	return apply
}

// SkippedHooks returns the events whose hooks the command does not run.
func (c Command) SkippedHooks() []string {
	if !c.NoHooks {
		return nil
	}
	return []string{"pre-install", "post-install", "pre-upgrade", "post-upgrade"}
}
