package storeddata

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// keyNames holds the names of the Secrets from which GitLab's pods mount their keys. An unused name is empty.
type keyNames struct {
	// rails is the Secret with the keys that Rails encrypts and signs stored data with.
	rails string
	// hostKeys is the Secret with the SSH host keys.
	hostKeys string
	// unseal is the Secret with the key that unseals OpenBao.
	unseal string
}

// keyNamesOf takes the names from the bindings of a release, which describe where its data and keys are.
func keyNamesOf(bindings binding.Set) keyNames {
	return keyNames{
		rails:    bindings.SecretOf(binding.RailsKeys),
		hostKeys: bindings.SecretOf(binding.HostKeys),
		unseal:   bindings.SecretOf(binding.UnsealKey),
	}
}

// keyNamesInValues takes the names from the Helm values, without a render. No value names the unseal Secret.
func keyNamesInValues(inputs plan.Inputs) keyNames {
	merged := inputs.Merged()
	nameAt := func(path values.Path, defaultSuffix string) string {
		value, _ := merged.Lookup(path)
		if name, _ := value.(string); name != "" {
			return name
		}
		return inputs.Resource.Release().Name + defaultSuffix
	}

	return keyNames{
		rails:    nameAt(values.Path{"global", "railsSecrets", "secret"}, "-rails-secret"),
		hostKeys: nameAt(values.Path{"global", "shell", "hostKeys", "secret"}, "-gitlab-shell-host-keys"),
	}
}

// all returns the names that are not empty.
func (n keyNames) all() []string {
	names := []string{n.rails, n.hostKeys, n.unseal}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// persistentSecrets returns the generated Secrets of a release that must never be generated twice,
// because stored data or clients depend on them. The Rails Secret comes first.
//
// A chart generates its Secrets either with a GitLabSecrets resource or with the shared-secrets hook.
func persistentSecrets(planned *plan.Plan) []string {
	for _, obj := range planned.Rendered.Objects {
		if obj.GroupVersionKind() != v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabSecrets) {
			continue
		}

		var generator v2alpha1.GitLabSecrets
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(obj.Object, &generator); err == nil {
			return persistentSecretsOfGenerator(&generator.Spec)
		}
	}

	hookEnabled, found := planned.Effective.Lookup(values.Path{"shared-secrets", "enabled"})
	if found && hookEnabled == false {
		return nil
	}
	return persistentSecretsOfHook(planned)
}

// persistentSecretsOfGenerator returns the persistent Secrets that a GitLabSecrets declares, the Rails Secret first.
func persistentSecretsOfGenerator(spec *v2alpha1.GitLabSecretsSpec) []string {
	var rails, others []string
	for _, secret := range spec.Secrets {
		for _, generator := range secret.Generators {
			if generator.Type == v2alpha1.GeneratorRailsSecrets {
				rails = append(rails, secret.Name)
			} else if generator.Persistent || generator.Type == v2alpha1.GeneratorSSHHostKeys {
				others = append(others, secret.Name)
			}
		}
	}

	for _, certificate := range spec.Certificates {
		others = append(others, certificate.TLSSecret, certificate.CASecret, certificate.ChainSecret)
	}

	slices.Sort(others)
	return append(rails, slices.Compact(others)...)
}

// persistentSecretsOfHook returns the persistent Secrets that the shared-secrets hook creates, the Rails Secret first.
func persistentSecretsOfHook(planned *plan.Plan) []string {
	nameAt := func(path values.Path, defaultSuffix string) string {
		name, found := planned.Effective.Lookup(path)
		if found && name != nil && name != "" {
			return fmt.Sprint(name)
		}
		return planned.Release.Name + defaultSuffix
	}
	isSet := func(path ...string) bool {
		value, found := planned.Effective.Lookup(path)
		return found && value != nil && value != "" && value != false
	}

	names := []string{
		nameAt(values.Path{"global", "railsSecrets", "secret"}, "-rails-secret"),
		nameAt(values.Path{"global", "shell", "hostKeys", "secret"}, "-gitlab-shell-host-keys"),
	}

	// The bundled PostgreSQL keeps the first passwords on its volume, so it would refuse new ones.
	usesBundledPostgreSQL := !isSet("global", "psql", "host")
	if usesBundledPostgreSQL {
		name := nameAt(values.Path{"global", "psql", "password", "secret"}, "-postgresql-password")
		names = append(names, name)
	}
	if usesBundledPostgreSQL && isSet("registry", "database", "enabled") {
		name := nameAt(values.Path{"registry", "database", "password", "secret"}, "-registry-database-password")
		names = append(names, name)
	}
	if isSet("global", "praefect", "enabled") && !isSet("global", "praefect", "psql", "host") {
		name := nameAt(values.Path{"global", "praefect", "dbSecret", "secret"}, "-praefect-dbsecret")
		names = append(names, name)
	}

	return names
}

// isSecretName reports whether Kubernetes accepts a name for a Secret.
func isSecretName(name string) bool { return len(validation.IsDNS1123Subdomain(name)) == 0 }
