package binding

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// component is a part of GitLab's chart, such as Gitaly, with the details that the checks expect in its objects.
// A new chart can rename such a detail, which would silently disable a check. Files.NotUnderstood reports that.
type component struct {
	name string
	// enabled means that the values ask for the component, so the release must have a workload for it.
	enabled   bool
	workloads []*unstructured.Unstructured
	facts     []fact
}

// fact is an internal detail of the chart that a check depends on, such as the name of a file or a container.
type fact struct {
	// name describes the detail in a message, such as "the mount of secrets.yml".
	name string
	// protects describes the data or step that goes unchecked without the detail, such as "the Rails keys".
	protects string
	// missing means that the release should have the detail, but it was not found.
	missing bool
	// operatorOnly means that only the operator's upgrades need the detail.
	operatorOnly bool
	// isRailsSettings marks the main configuration file of Rails.
	isRailsSettings bool
}

// listComponents returns every component with its facts. It must be called after readBindings.
func (r *reader) listComponents() []component {
	return []component{
		{
			name:      "Rails",
			enabled:   r.isTrue("gitlab.webservice.enabled"),
			workloads: r.workloads(railsApps()...),
			facts:     r.sharedRailsFacts(),
		},
		{
			name:      layout.Webservice,
			enabled:   r.isTrue("gitlab.webservice.enabled"),
			workloads: r.workloads(layout.Webservice),
			facts:     r.railsServerFacts(layout.Webservice),
		},
		{
			name:      layout.Sidekiq,
			enabled:   r.isTrue("gitlab.sidekiq.enabled") && r.hasEnabledSidekiqPod(),
			workloads: r.workloads(layout.Sidekiq),
			facts:     r.railsServerFacts(layout.Sidekiq),
		},
		{
			name:      layout.Toolbox,
			enabled:   r.isTrue("gitlab.toolbox.enabled"),
			workloads: r.workloads(layout.Toolbox),
			facts:     r.toolboxFacts(),
		},
		r.migrationsComponent(),
		{
			name:      layout.Gitaly,
			enabled:   r.isInternalGitalyEnabled(),
			workloads: r.gitalyStatefulSets(),
			facts:     r.gitalyFacts(),
		},
		{
			name:      layout.Praefect,
			enabled:   r.isTrue("global.praefect.enabled"),
			workloads: r.workloads(layout.Praefect),
			facts: []fact{{
				name:     layout.PraefectSettings,
				protects: "Praefect's nodes and database",
				missing:  !r.hasBinding(databaseID(praefect, "")),
			}},
		},
		{
			name:      layout.Shell,
			enabled:   r.isTrue("gitlab.gitlab-shell.enabled"),
			workloads: r.workloads(layout.Shell),
			facts: []fact{{
				name:     "the mount of the host keys",
				protects: "the SSH host keys",
				missing:  !r.hasKind(HostKeys),
			}},
		},
		{
			name:      layout.Registry,
			enabled:   r.isTrue("registry.enabled") && r.chartValue("registry.api.enabled") != false,
			workloads: r.workloads(layout.Registry),
			facts:     r.registryFacts(),
		},
		{
			name:      layout.OpenBao,
			enabled:   r.isTrue("openbao.install"),
			workloads: r.workloads(layout.OpenBao),
			facts:     r.openBaoFacts(),
		},
		{
			name:      "shared-secrets",
			workloads: r.objects, // No label distinguishes its hook from the other hooks.
			facts:     r.sharedSecretsFacts(),
		},
	}
}

// hasEnabledSidekiqPod reports whether the values list a Sidekiq pod that is not turned off.
func (r *reader) hasEnabledSidekiqPod() bool {
	pods, _ := r.chartValue("gitlab.sidekiq.pods").([]any)
	return slices.ContainsFunc(pods, func(pod any) bool { return values.At(pod, "enabled") != false })
}

// isInternalGitalyEnabled reports whether the values ask the chart to run Gitaly itself.
func (r *reader) isInternalGitalyEnabled() bool {
	storages, _ := r.chartValue("global.gitaly.internal.names").([]any)
	turnedOff := r.chartValue("global.gitaly.enabled") == false || r.chartValue("gitlab.gitaly.enabled") == false
	return len(storages) > 0 && !r.isSet("global.gitaly.host") && !turnedOff
}

// gitalyFacts checks that the volume with the repositories was found for each StatefulSet, and their folder if the
// values choose one.
func (r *reader) gitalyFacts() []fact {
	statefulSets := r.gitalyStatefulSets()
	hasUnknownVolume := slices.ContainsFunc(statefulSets, func(statefulSet *unstructured.Unstructured) bool {
		return !r.hasBinding(ID{Kind: Volume, Name: statefulSet.GetName()})
	})

	return []fact{
		{
			name:     "the mount of " + layout.RepositoriesFolder,
			protects: "the volume of the repositories",
			missing:  hasUnknownVolume || len(statefulSets) == 0,
		},
		{
			name:     "the storage's path in " + layout.GitalySettings,
			protects: "the folder of the repositories",
			missing:  r.isSet("gitlab.gitaly.storagePathFormat") && !r.hasKind(GitalyFolder),
		},
	}
}

// registryFacts checks that the locations of the images and of their metadata were found.
func (r *reader) registryFacts() []fact {
	if len(r.workloads(layout.Registry)) == 0 || len(r.decodeFile(layout.Registry, layout.RegistrySettings)) == 0 {
		return []fact{{
			name:     layout.RegistrySettings,
			protects: "the registry's storage and the registry's metadata",
			missing:  true,
		}}
	}

	usesDatabase := r.set.Places[ID{Kind: RegistryMetadata}].Type != typeInStorage
	return []fact{
		{
			name:     "the mount of its storage settings",
			protects: "the registry's storage",
			missing:  !r.hasKind(RegistryStorage),
		},
		{
			name:     "the setting database",
			protects: "the registry's metadata",
			missing:  usesDatabase && !r.hasBinding(databaseID(registry, "")),
		},
	}
}

// openBaoFacts checks that OpenBao's seal, database and unseal key were found.
func (r *reader) openBaoFacts() []fact {
	if len(r.decodeFile(layout.OpenBao, layout.OpenBaoSettings)) == 0 {
		return []fact{{
			name:     layout.OpenBaoSettings,
			protects: "OpenBao's seal, OpenBao's database and the unseal key",
			missing:  true,
		}}
	}

	const staticSeal = "openbao.config.unseal.static."
	expectsSeal := r.isSet(staticSeal+"currentKeyId") && r.chartValue(staticSeal+"enabled") != false
	seal := r.set.Places[ID{Kind: Seal}]

	// A key file that a CSI driver provides does not come from a Secret.
	volumes, _ := r.chartValue("openbao.extraVolumes").([]any)
	hasCSIVolume := slices.ContainsFunc(volumes, func(volume any) bool { return values.At(volume, "csi") != nil })
	expectsSecret := seal.Key != "" && !hasCSIVolume && !r.lacksUnsealKeyMount() // NotProvided reports a missing mount.

	return []fact{
		{
			name:     "the setting seal",
			protects: "OpenBao's seal and the unseal key",
			missing:  expectsSeal && seal.Name == "",
		},
		{
			name:     "the setting storage",
			protects: "OpenBao's database",
			missing:  r.isSet("global.openbao.psql.host") && !r.hasBinding(databaseID(openBao, "")),
		},
		{
			name:     "the Secret of its unseal key",
			protects: "the unseal key",
			missing:  expectsSecret && !r.hasBinding(ID{Kind: UnsealField, Name: seal.Name}),
		},
	}
}

// sharedSecretsFacts checks that the Rails environment for which keys are generated was found.
// Nothing is expected of a render that leaves out the hooks, as Kustomize can.
func (r *reader) sharedSecretsFacts() []fact {
	configured := r.isTrue("shared-secrets.enabled") && r.isSet("shared-secrets.env")
	expectsEnvironment := configured && slices.ContainsFunc(r.objects, mayGenerateSecrets)

	return []fact{{
		name:     "env in " + layout.SecretsScript,
		protects: "the environment of the Rails keys",
		missing:  expectsEnvironment && !r.hasKind(RailsEnvironment),
	}}
}

// mayGenerateSecrets reports whether an object is a GitLabSecrets resource or a Helm hook.
func mayGenerateSecrets(object *unstructured.Unstructured) bool {
	isHook := values.StringAt(object.Object, "metadata", "annotations", "helm.sh/hook") != ""
	return isHook || isGitLabSecrets(object)
}
