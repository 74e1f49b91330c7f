package helm

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// KindRelease is a synthetic kind that represents a "helm upgrade" command, so that the checks can treat the command
// like a HelmRelease. No file or cluster has a resource of this kind.
const KindRelease deploy.Kind = "Release.helm.sh"

// Flags are the flags of "helm upgrade" that decide how the objects are applied.
type Flags struct {
	NoHooks      bool
	Wait         bool
	WaitForJobs  bool
	SkipCRDs     bool
	ForceReplace bool
	// ServerSide is "true", "false" or "auto".
	ServerSide string
}

// Resource encodes the flags as a resource of KindRelease, under the field names of Flux's HelmRelease.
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

// Command predicts how "helm upgrade" applies objects with the given flags. It implements deploy.Tool.
// Unless a flag chooses the method, Helm upgrades a release in the way that it was installed.
type Command struct {
	Release
	// Replaces is true with --force-replace, which sends each object with a PUT.
	Replaces bool
	// AlwaysServerSide is true with --server-side=true.
	AlwaysServerSide bool
	// NeverServerSide is true with --server-side=false or --force-replace.
	NeverServerSide bool
}

// CommandOf decodes a resource that Flags.Resource has created.
func CommandOf(resource *unstructured.Unstructured) Command {
	upgrade, _ := values.At(resource.Object, "spec", "upgrade").(map[string]any)
	return Command{
		NoHooks:          upgrade["disableHooks"] == true,
		NoWait:           upgrade["disableWait"] == true,
		NoWaitForJobs:    upgrade["disableWaitForJobs"] == true,
		Replaces:         upgrade["force"] == true,
		AlwaysServerSide: upgrade["serverSideApply"] == "true",
		NeverServerSide:  upgrade["serverSideApply"] == "false" || upgrade["force"] == true,
	}
}

// Apply returns how the command updates an object: by Helm's rules, with the method that the flags choose.
func (c Command) Apply(obj deploy.Object, live *unstructured.Unstructured) deploy.Apply {
	apply := c.Release.Apply(obj, live)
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
